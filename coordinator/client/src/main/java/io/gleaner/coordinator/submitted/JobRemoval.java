package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.redis.JobIndex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Deletes a submitted Job, or only its queues. The ledger records each step before it is taken, so
 * any process can finish what another has begun, and one that is late deletes nothing that is in
 * use.
 *
 * @param ledger a ledger that names the uid of {@code job}
 */
public record JobRemoval(SharedServers servers, LedgerCalls ledger, JobSnapshot job) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration OTHER_DELETER_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Cancels and deletes the Job, unless it is gone already.
   *
   * @param waits whether to wait until no item runs
   * @param waiting is run each time that the Job is found to be still stopping
   */
  public void delete(boolean waits, Runnable waiting) {
    ledger.durably(this::beginInSightOfWorkers);
    finish(waits, waiting);
  }

  /**
   * Workers no longer look at a settled Job, so its entry must become due if they are to finish a
   * deletion that this process leaves. One of them may settle the first entry before the mark.
   */
  private boolean beginInSightOfWorkers() {
    ledger.retry().insistOn(() -> servers.index().addForDeletion(entry()));
    boolean begun = begin(BeginDeletion.Cause.REQUESTED);
    ledger.retry().insistOn(() -> servers.index().addForDeletion(entry()));
    return begun;
  }

  /**
   * Marks the Job for deletion, and returns false if the ledger declines or another has done so.
   */
  boolean begin(BeginDeletion.Cause cause) {
    return ledger.send(new BeginDeletion(cause, job.generation())) instanceof LedgerReply.Accepted;
  }

  /**
   * Deletes the Job if it is marked for deletion, and returns whether it is gone. The parameters
   * are those of {@link #delete}.
   */
  boolean finish(boolean waits, Runnable waiting) {
    for (Optional<JobSnapshot> now = current(); now.isPresent(); now = current()) {
      if (!now.get().submission().orElseThrow().deleting()) {
        // A crash of Redis has lost the mark.
        return false;
      }
      if (waits && !hasStopped(now.get())) {
        waiting.run();
        ledger.retry().stopToken().goOnOrThrow(POLL_INTERVAL);
      } else {
        removeQueues(now.get().submission().orElseThrow());
        if (ledger.send(new LedgerRequest.Delete(0)) instanceof LedgerReply.Accepted) {
          break;
        }
      }
    }
    LedgerReply reply = ledger.durably(() -> ledger.send(new LedgerRequest.Delete(0)));
    if (!(reply instanceof LedgerReply.Absent absent)) {
      return finish(waits, waiting);
    } else if (absent.verdict() != null) {
      // Without a tombstone, a crash of Redis may have lost the Job, and its submitter may create
      // it again. A worker then removes the entry if it stays unchanged.
      ledger.retry().insistOn(() -> servers.index().remove(entry()));
    }
    return true;
  }

  /** A Job that is being deleted gets no new queues. */
  private void removeQueues(Submission seen) {
    if (seen.hasQueues() || !seen.retiredQueues().isEmpty()) {
      if (!(ledger.send(new LedgerRequest.RetireQueues()) instanceof LedgerReply.Accepted)) {
        awaitOtherDeleter();
      }
      deleteRetiredQueues();
    }
  }

  /**
   * Gives the process that has retired the queues a moment to delete them. The broker would log an
   * error if this one came just after it.
   */
  private void awaitOtherDeleter() {
    StopSignal patience = new StopSignal(OTHER_DELETER_TIMEOUT);
    while (!patience.requested() && !retiredQueues(current()).isEmpty()) {
      ledger.retry().stopToken().goOnOrThrow(POLL_INTERVAL);
    }
  }

  private static List<Long> retiredQueues(Optional<JobSnapshot> job) {
    return job.flatMap(JobSnapshot::submission).map(Submission::retiredQueues).orElse(List.of());
  }

  /** Returns whether no item of an ended Job runs, and its workers have left. */
  static boolean hasStopped(JobSnapshot job) {
    // No worker has ever seen a Job that is not sealed.
    return job.total() < 0 || (job.view().isOver() && !job.hasLiveWorkers());
  }

  /** Deletes the queues of a Job that has no unfinished item, unless another process does so. */
  void releaseQueues() {
    if (ledger.send(new LedgerRequest.RetireQueues()) instanceof LedgerReply.Accepted) {
      deleteRetiredQueues();
    }
  }

  /** Deletes the queues that the Job has durably given up. */
  void deleteRetiredQueues() {
    for (long queues : retiredQueues(ledger.durably(this::current))) {
      deleteQueues(queues);
      ledger.send(new LedgerRequest.QueuesDeleted(queues));
    }
  }

  /** Deletes queues that this process has declared, if the Job no longer uses them. */
  void deleteIfGivenUp(long queues) {
    if (!uses(current(), queues) && !uses(ledger.durably(this::current), queues)) {
      deleteQueues(queues);
    }
  }

  private static boolean uses(Optional<JobSnapshot> job, long queues) {
    return job.flatMap(JobSnapshot::submission).filter(it -> it.queues() == queues).isPresent();
  }

  private void deleteQueues(long queues) {
    ledger
        .retry()
        .insistOn(() -> {
          try (QueueAccess queue = servers.queue(job, queues, ledger.retry().notices())) {
            queue.admin().delete();
          }
        });
  }

  private JobIndex.Entry entry() {
    return new JobIndex.Entry(job.job(), job.uid());
  }

  private Optional<JobSnapshot> current() {
    return ledger.read(LedgerReading::summary).filter(it -> it.uid().equals(job.uid()));
  }
}
