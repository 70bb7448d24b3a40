package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.standstill.Diagnosis;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.Observation;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.watch.page.JobSpeed;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LaterRound;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Reads one Job again and again, to learn its speed and why it stands still. Not thread-safe. */
final class FollowedJob implements AutoCloseable {
  private final LedgerCalls ledger;
  private final String uid;
  private final FactReader reader;
  private final Observation observation = new Observation();
  private final JobSpeed speed = new JobSpeed();
  private JobSnapshot latest;

  /**
   * Prepares to follow a Job that has just been read.
   *
   * @param queue looks at the queue of the Job that a summary describes
   */
  FollowedJob(
      SharedServers servers,
      JobSnapshot job,
      Function<JobSnapshot, QueueState> queue,
      Notices notices) {
    latest = job;
    uid = job.uid();
    ledger = servers.ledger(job.job(), uid, Monitor.noRetry(notices));
    reader = new FactReader(ledger, () -> queue.apply(latest), found -> "");
  }

  /** Returns the Job's state, or nothing if it has been deleted or replaced. */
  Optional<MonitoredJob> read() {
    return ledger.reading().summary().filter(job -> job.uid().equals(uid)).map(this::describe);
  }

  private MonitoredJob describe(JobSnapshot job) {
    latest = job;
    Optional<LaterRound> round =
        LaterRound.mayFollow(job)
            ? ledger.askOnce(it -> LaterRound.read(it.streams(), job))
            : Optional.empty();
    if (round.isPresent()) {
      return MonitoredJob.of(
          new WatchedJob(round.get().applyTo(job), Diagnosis.of(job, round.get())),
          OptionalDouble.empty());
    }
    long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    Optional<StandstillReport> standstill = Diagnosis.of(observation.next(reader, job, now));
    return MonitoredJob.of(new WatchedJob(job, standstill), speed.update(now, job, standstill));
  }

  /** Returns whether the Job had ended, and nobody held an item, when it was last read. */
  boolean isOver() {
    return latest.view().isOver();
  }

  @Override
  public void close() {
    ledger.close();
  }
}
