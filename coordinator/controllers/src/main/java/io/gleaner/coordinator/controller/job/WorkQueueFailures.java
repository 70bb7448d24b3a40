package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.PodFailurePolicy.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The ways in which a work queue treats failed workers differently from a Kubernetes Job. A worker
 * that dies while it holds items is excused, that is, not counted as failed, because one of the
 * items may have killed it. It is counted later if none of them did. The caller excuses a worker by
 * hiding it from the {@link JobReconciler} or by adding it to {@link JobStatus#settled}.
 */
public final class WorkQueueFailures {
  private WorkQueueFailures() {}

  /**
   * Returns whether a failed worker may be left uncounted. It may not if it matches a FailJob rule
   * of the failure policy.
   */
  public static boolean mayExcuse(JobSpec spec, ObservedWorker worker) {
    return !spec.matches(worker, Action.FAIL_JOB);
  }

  /**
   * Returns whether the worker matches an Ignore rule of the failure policy, so that its failure is
   * never counted.
   */
  public static boolean isIgnored(JobSpec spec, ObservedWorker worker) {
    return spec.matches(worker, Action.IGNORE);
  }

  /**
   * Returns a status with {@code workers} more failures, for workers that were left uncounted when
   * they died. They have already been replaced, so the back-off does not change.
   */
  public static JobStatus count(JobStatus status, int workers) {
    return new JobStatus(
        status.startTime(),
        status.completionTime(),
        status.active(),
        status.ready(),
        status.terminating(),
        status.succeeded(),
        status.failed() + workers,
        status.completedIndexes(),
        status.failedIndexes(),
        status.conditions(),
        status.backoff(),
        status.settled());
  }

  /**
   * Returns a message that tells the user about a back-off delay, if one began with this
   * reconciliation.
   */
  public static Optional<String> newWait(
      JobSpec spec, JobStatus before, JobStatus after, Instant now) {
    Instant nextStartAt = after.backoff().nextStartAt();
    if (nextStartAt == null
        || !now.isBefore(nextStartAt)
        || after.backoff().equals(before.backoff())
        || spec.suspend()
        || after.succeeded() > 0
        || after.conditions().stream().anyMatch(JobCondition::status)) {
      return Optional.empty();
    }
    long seconds = Duration.between(now, nextStartAt).plusMillis(999).toSeconds();
    return Optional.of(
        "waiting %s s before starting another worker (failed workers: %s, back-off limit: %s)."
            .formatted(seconds, after.failed(), spec.backoffLimit()));
  }
}
