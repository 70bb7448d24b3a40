package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.notation.JobName;
import java.util.Optional;

/**
 * The home of a WorkQueueJob: the coordinator's servers and folder, which outlive its runs. The Job
 * in the ledger has the uid of its object.
 */
final class AppliedJobHome implements JobHome, JobHome.Servers {
  private final WorkQueueContext context;
  private final WorkQueueJob applied;
  private final StopToken stop;
  private final Notices notices;

  AppliedJobHome(WorkQueueContext context, WorkQueueJob applied, StopToken stop, Notices notices) {
    this.context = context;
    this.applied = applied;
    this.stop = stop;
    this.notices = notices;
  }

  /**
   * Deletes the Job of an object with its queues, which also stops workers that this coordinator
   * does not know. It deletes nothing if the name now belongs to another Job.
   */
  static void delete(
      WorkQueueContext context, JobName job, String uid, StopToken stop, Notices notices) {
    try (LedgerCalls calls = context.servers().ledger(job, stop, notices);
        QueueAccess queue = context.servers().queue(job, notices)) {
      Optional<String> found = calls.read(LedgerReading::summary).map(JobSnapshot::uid);
      if (found.isEmpty()) {
        queue.deleteIfOrphaned(calls);
      } else if (found.get().equals(uid)) {
        try (JobSession last = JobSession.attach(calls, job, context.holder())) {
          if (last.uid().equals(uid)) {
            last.delete(queue);
          }
        }
      }
    }
  }

  @Override
  public JobName job() {
    return applied.name();
  }

  @Override
  public boolean isApplied() {
    return true;
  }

  @Override
  public Servers connect(WorkerBackend backend, StopToken unused) {
    return this;
  }

  @Override
  public QueueAccess queue() {
    return context.servers().queue(job(), notices);
  }

  @Override
  public JobSession open(QueueAccess queue) {
    LedgerCalls ledger = context.servers().ledger(job(), stop, notices);
    return ledger.handOver(calls -> {
      queue.createFor(job(), calls);
      return JobSession.openAs(
          calls, job(), applied.uid(), applied.spec().ledger(), context.holder());
    });
  }

  @Override
  public OpenJob locate(JobSession session) {
    return new OpenJob(
        job(), applied.uid(), context.endpoints(), context.files(applied), /* afterCrash= */ false);
  }
}
