package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.standstill.Diagnosis;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LaterRound;
import java.util.List;
import java.util.function.LongSupplier;

/** Keeps the {@link LaterRound} of this process up to date in the ledger. Thread-safe. */
final class LaterRoundReport {
  private final JobSession session;
  private final int number;
  private final LongSupplier taken;
  private boolean closed;
  private volatile boolean cancelled;
  private volatile List<WatchedJob> watched = List.of();

  /** Stores the first note on a Job that this process leads. */
  LaterRoundReport(JobSession session, int number, LongSupplier taken) {
    this.session = session;
    this.number = number;
    this.taken = taken;
    session.calls().streams(LaterRound::remove);
    store();
  }

  /** Stores what has been taken so far. Throws if the Job is gone. */
  synchronized void update() {
    if (!closed) {
      store();
    }
  }

  /** Stores the last note. Whatever was asked for before this call is seen after it. */
  synchronized void close() {
    closed = true;
    store();
  }

  private void store() {
    LaterRound round =
        session
            .calls()
            .streams(
                it -> LaterRound.store(it, number, taken.getAsLong(), session.holder(), closed));
    JobSnapshot job = session.summary();
    cancelled = round.cancelled();
    watched = List.of(new WatchedJob(round.applyTo(job), Diagnosis.of(job, round)));
  }

  boolean isCancelled() {
    return cancelled;
  }

  /** Returns the Job as of the latest note. It does not block. */
  List<WatchedJob> watched() {
    return watched;
  }
}
