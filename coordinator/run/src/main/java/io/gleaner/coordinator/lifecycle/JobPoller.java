package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.WorkerInfo;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Reads a Job's state for a {@link PollingLoop}, and tells the user what has happened to it. */
final class JobPoller {
  private final JobSession session;
  private final BiConsumer<JobSnapshot, OptionalLong> progress;
  private final Notices notices;
  private final LostHosts lostHosts = new LostHosts();
  private Supplier<OptionalLong> inputTotal = OptionalLong::empty;
  private volatile List<JobSnapshot> seen = List.of();
  private boolean isolationAnnounced;

  JobPoller(JobSession session, BiConsumer<JobSnapshot, OptionalLong> progress, Notices notices) {
    this.session = session;
    this.progress = progress;
    this.notices = notices;
  }

  /** Sets the source of the number of items, for as long as the Job is not sealed. */
  void countItemsWith(Supplier<OptionalLong> total) {
    inputTotal = total;
  }

  /** Returns the latest state, or an empty list before the first poll. Any thread may call it. */
  List<JobSnapshot> seen() {
    return seen;
  }

  JobSnapshot poll() {
    JobSnapshot job = session.summary();
    long deadline = job.spec().activeDeadlineMillis();
    if (deadline != LedgerSpec.UNSET && !job.ended() && job.now() >= job.openedAt() + deadline) {
      // The ledger checks the deadline only when it handles a request, and there may have been
      // none.
      session.checkDeadline();
    }
    seen = List.of(job);
    announceIsolation(job);
    lostHosts.changes(job).forEach(notices::say);
    session.calls().discards().takeDue().forEach(notices::say);
    OptionalLong total = job.total() >= 0 ? OptionalLong.of(job.total()) : inputTotal.get();
    progress.accept(job, total);
    return job;
  }

  /** Tells what remains to be said when the loop ends. */
  void finish(JobSnapshot end) {
    session.calls().discards().takeAll().forEach(notices::say);
    LostHosts.leftRunning(end).forEach(notices::say);
  }

  private void announceIsolation(JobSnapshot job) {
    if (!isolationAnnounced
        && job.workers().stream().anyMatch(w -> w.info().state().equals(WorkerInfo.ISOLATING))) {
      isolationAnnounced = true;
      notices.say(
          "some items were interrupted twice by the death of their worker or run. Each of them now runs alone in its worker, to find out whether it is the cause.");
    }
  }
}
