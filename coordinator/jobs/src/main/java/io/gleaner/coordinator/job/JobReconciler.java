package io.gleaner.coordinator.job;

import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobDecision.JobAction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The Job controller, after that of Kubernetes 1.36: compares what is wanted with what is seen, and
 * says what to do. Reconciling again without a change does nothing.
 */
public final class JobReconciler {
  private JobReconciler() {}

  /**
   * Decides.
   *
   * @param status what the last reconciliation returned, {@link JobStatus#NEW} at first
   * @param observed every worker of the Job, in the order of their starts, but those that have
   *     ended and are settled in {@code status}; these may be there too. All actions that were
   *     returned before must have had their effect in it, or a worker is started or stopped twice.
   * @param now the time, on the clock of the workers' start and end times
   */
  public static JobDecision reconcile(
      JobSpec spec, JobStatus status, List<ObservedWorker> observed, Instant now) {
    return reconcile(spec, status, observed, false, now);
  }

  /** Decides; open if something beside the workers is to be done: then no end is final. */
  public static JobDecision reconcile(
      JobSpec spec, JobStatus status, List<ObservedWorker> observed, boolean open, Instant now) {
    if (!spec.isManagedHere() || status.isFinished()) {
      return retained(spec, status, now);
    }
    JobRound round = new JobRound(spec, status, observed, now);
    if (round.startTime == null && !spec.suspend()) {
      // A Job that is not suspended has a start time, whatever becomes of it.
      round.startTime = now;
    }
    WorkerCounts.take(round);
    // Why the Job ends; null as long as it does not.
    JobEnding ending = JobEnding.early(round).orElse(null);
    if (ending != null) {
      round.active.forEach(round::stop);
    } else {
      WorkerScaling.scale(round);
      ending = JobEnding.byCompletions(round).orElse(null);
    }
    WorkerCounts.settle(round, ending);
    if (ending != null) {
      ending.note(round, open);
    } else {
      noteSuspension(round);
    }
    return round.decision();
  }

  /** Only a Job that does not end is suspended or resumed. */
  private static void noteSuspension(JobRound round) {
    if (round.spec.suspend()) {
      round.note(ConditionType.SUSPENDED, true, "JobSuspended", "Job suspended");
      round.startTime = null;
    } else if (round.condition(ConditionType.SUSPENDED).isPresent()) {
      round.note(ConditionType.SUSPENDED, false, "JobResumed", "Job resumed");
      round.startTime = round.now;
    }
  }

  /** Kubernetes: ttlSecondsAfterFinished, counted from when the end was written. */
  private static JobDecision retained(JobSpec spec, JobStatus status, Instant now) {
    Integer seconds = spec.ttlSecondsAfterFinished();
    Optional<JobCondition> end = status.end();
    if (!spec.isManagedHere() || seconds == null || end.isEmpty()) {
      return new JobDecision(status, List.of(), Optional.empty());
    }
    Instant over = end.get().since().plusSeconds(seconds);
    return now.isBefore(over)
        ? new JobDecision(status, List.of(), Optional.of(Duration.between(now, over)))
        : new JobDecision(status, List.of(new JobAction.Delete()), Optional.empty());
  }
}
