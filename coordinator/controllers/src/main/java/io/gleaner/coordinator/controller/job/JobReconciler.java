package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobDecision.JobAction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The Job controller, modelled on Kubernetes 1.36. It compares a Job's spec with the observed
 * workers and returns the actions to take. Reconciling again when nothing has changed produces no
 * actions.
 */
public final class JobReconciler {
  private JobReconciler() {}

  /**
   * Computes the Job's next status and the actions to take.
   *
   * @param status the status from the previous reconciliation, or {@link JobStatus#NEW} for the
   *     first
   * @param observed the Job's workers in the order in which they were started. Workers that have
   *     ended and are in {@link JobStatus#settled} may be omitted. The list must already reflect
   *     all actions returned earlier, or a worker is started or stopped twice.
   * @param now the current time, from the same clock as the workers' start and end times
   */
  public static JobDecision reconcile(
      JobSpec spec, JobStatus status, List<ObservedWorker> observed, Instant now) {
    return reconcile(spec, status, observed, false, now);
  }

  /**
   * Computes the Job's next status and the actions to take, like {@link #reconcile(JobSpec,
   * JobStatus, List, Instant)}.
   *
   * @param otherWorkPending true while the caller has work left apart from the workers; the Job is
   *     not marked Complete or Failed until it is false
   */
  public static JobDecision reconcile(
      JobSpec spec,
      JobStatus status,
      List<ObservedWorker> observed,
      boolean otherWorkPending,
      Instant now) {
    if (!spec.isManagedHere() || status.isFinished()) {
      return applyTtl(spec, status, now);
    }
    JobRound round = new JobRound(spec, status, observed, now);
    if (round.startTime == null && !spec.suspend()) {
      // Every Job that is not suspended gets a start time, even if it ends in this reconciliation.
      round.startTime = now;
    }
    WorkerCounts.update(round);
    // The ending is null while the Job continues.
    JobEnding ending = JobEnding.early(round).orElse(null);
    if (ending != null) {
      round.active.forEach(round::stop);
    } else {
      WorkerScaling.scale(round);
      ending = JobEnding.byCompletions(round).orElse(null);
    }
    WorkerCounts.settle(round, ending);
    if (ending != null) {
      ending.addConditions(round, otherWorkPending);
    } else {
      updateSuspension(round);
    }
    return round.decision();
  }

  /**
   * Updates the Suspended condition and the start time. This is called only for a Job that is not
   * ending.
   */
  private static void updateSuspension(JobRound round) {
    if (round.spec.suspend()) {
      round.setCondition(ConditionType.SUSPENDED, true, "JobSuspended", "Job suspended");
      round.startTime = null;
    } else if (round.condition(ConditionType.SUSPENDED).isPresent()) {
      round.setCondition(ConditionType.SUSPENDED, false, "JobResumed", "Job resumed");
      round.startTime = round.now;
    }
  }

  /**
   * Decides what to do with a Job that has finished or belongs to another controller. A finished
   * Job is deleted ttlSecondsAfterFinished after its final condition was set; otherwise nothing
   * changes.
   */
  private static JobDecision applyTtl(JobSpec spec, JobStatus status, Instant now) {
    Integer seconds = spec.ttlSecondsAfterFinished();
    Optional<JobCondition> end = status.end();
    if (!spec.isManagedHere() || seconds == null || end.isEmpty()) {
      return new JobDecision(status, List.of(), Optional.empty());
    }
    Instant expiry = end.get().since().plusSeconds(seconds);
    return now.isBefore(expiry)
        ? new JobDecision(status, List.of(), Optional.of(Duration.between(now, expiry)))
        : new JobDecision(status, List.of(new JobAction.Delete()), Optional.empty());
  }
}
