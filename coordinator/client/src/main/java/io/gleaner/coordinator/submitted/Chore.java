package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Submission;
import java.util.Optional;

/**
 * What a worker does for a submitted Job in place of a coordinator. The functions here only choose;
 * the ledger checks each condition again.
 */
enum Chore {
  /** Delete a submission whose submitter is gone. */
  REMOVE_ABANDONED,
  /** Finish a deletion that another process has begun. */
  FINISH_DELETION,
  /** Publish the items of a retry that another process has begun. */
  FINISH_RETRY,
  /** Make the ledger notice that the deadline has passed. */
  CHECK_DEADLINE,
  /** Find out why an active Job stands still, and fail it if its items are lost. */
  AUDIT,
  /** Give up the queues of a Job that has no unfinished item. */
  RELEASE_QUEUES,
  /** Delete the queues that another process has retired. */
  FINISH_RELEASE,
  /** Delete a Job whose time is up. */
  EXPIRE,
  /** Take a Job that needs nothing more out of the index, or postpone it until it expires. */
  SETTLE;

  /**
   * Returns what a submitted Job needs now, besides workers and {@link #isEndDue}.
   *
   * @param stalled whether the Job has items for this worker, of which none starts
   */
  static Optional<Chore> of(JobSnapshot job, boolean stalled) {
    Submission submission = job.submission().orElseThrow();
    boolean hasLeader = !job.leader().isEmpty();
    if (submission.deleting()) {
      return when(JobRemoval.hasStopped(job), FINISH_DELETION);
    } else if (job.total() < 0) {
      return when(!hasLeader, REMOVE_ABANDONED);
    } else if (submission.toRepublish() > 0 && !hasLeader) {
      return Optional.of(FINISH_RETRY);
    } else if (!job.ended()) {
      return isPastDeadline(job) ? Optional.of(CHECK_DEADLINE) : when(stalled, AUDIT);
    } else if (hasLeader || !JobRemoval.hasStopped(job)) {
      return Optional.empty();
    } else if (submission.hasQueues() && job.unfinished() == 0) {
      return Optional.of(RELEASE_QUEUES);
    } else if (!submission.retiredQueues().isEmpty()) {
      return Optional.of(FINISH_RELEASE);
    }
    boolean hasExpired = millisToKeep(job).filter(left -> left <= 0).isPresent();
    return when(job.told(), hasExpired ? EXPIRE : SETTLE);
  }

  /** Returns whether a worker may claim the Job's end in order to act on it. */
  static boolean isEndDue(JobSnapshot job, boolean hasCallback) {
    Submission.End end = job.submission().orElseThrow().end();
    return (hasCallback || !end.needsCallback())
        && SharedServers.isVisible(job)
        && job.view().isOver()
        && !job.told()
        && job.now() >= end.claimedUntil();
  }

  /** Returns how much longer an ended Job is kept, or nothing if it is kept for good. */
  static Optional<Long> millisToKeep(JobSnapshot job) {
    long keep = job.submission().orElseThrow().keepMillis();
    return keep == LedgerSpec.UNSET
        ? Optional.empty()
        : Optional.of(keep - (job.now() - job.endedAt()));
  }

  /** Returns whether the process that has begun this work is probably still doing it. */
  boolean mayBeUnderWay() {
    return this == FINISH_DELETION || this == FINISH_RELEASE;
  }

  static boolean isPastDeadline(JobSnapshot job) {
    long deadline = job.spec().activeDeadlineMillis();
    return deadline != LedgerSpec.UNSET
        && !job.view().suspended()
        && job.now() >= job.openedAt() + deadline;
  }

  private static Optional<Chore> when(boolean due, Chore chore) {
    return due ? Optional.of(chore) : Optional.empty();
  }
}
