package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.controller.job.JobSpec.RestartPolicy;
import io.gleaner.coordinator.controller.job.PodFailurePolicy.Action;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * The reason why a Job ends. It is first recorded as the condition FailureTarget or
 * SuccessCriteriaMet, and becomes Failed or Complete once the last worker has ended.
 */
record JobEnding(boolean isFailure, String reason, String message) {
  private static Optional<JobEnding> failure(boolean applies, String reason, String message) {
    return applies ? Optional.of(new JobEnding(true, reason, message)) : Optional.empty();
  }

  /**
   * Returns the reason why the Job ends before it has reached its completions, if there is one.
   * When several reasons apply, the first in this method wins.
   */
  static Optional<JobEnding> early(JobRound round) {
    return announced(round, ConditionType.SUCCESS_CRITERIA_MET)
        .or(() -> announced(round, ConditionType.FAILURE_TARGET))
        .or(() -> byFailurePolicy(round))
        .or(() -> byBackoffLimit(round))
        .or(() -> byDeadline(round))
        .or(() -> byFailedIndexes(round))
        .or(() -> bySuccessPolicy(round));
  }

  /**
   * Returns the ending that an earlier reconciliation recorded as a condition of this type. A
   * recorded ending is never withdrawn.
   */
  private static Optional<JobEnding> announced(JobRound round, ConditionType type) {
    boolean failure = type == ConditionType.FAILURE_TARGET;
    return round.condition(type).map(c -> new JobEnding(failure, c.reason(), c.message()));
  }

  /**
   * Records this ending in the Job's conditions. The final condition, Failed or Complete, is added
   * only when all workers have ended and no other work is pending.
   */
  void addConditions(JobRound round, boolean otherWorkPending) {
    ConditionType first =
        isFailure ? ConditionType.FAILURE_TARGET : ConditionType.SUCCESS_CRITERIA_MET;
    round.setCondition(first, true, reason, message);
    // Kubernetes' API server rejects a finished Job that has no start time, so a suspended Job must
    // be resumed before it can finish.
    if (!otherWorkPending
        && round.remaining == 0
        && round.terminating == 0
        && round.startTime != null) {
      round.setCondition(
          isFailure ? ConditionType.FAILED : ConditionType.COMPLETE, true, reason, message);
    }
  }

  private static Optional<JobEnding> byFailurePolicy(JobRound round) {
    return round.workers.stream()
        .filter(worker -> !round.isSettled(worker) && WorkerCounts.hasFailed(round.spec, worker))
        .flatMap(worker -> round.spec.match(worker).stream())
        .filter(match -> match.action() == Action.FAIL_JOB)
        .map(match -> new JobEnding(true, "PodFailurePolicy", match.message()))
        .findFirst();
  }

  /**
   * Returns a failure if the failed workers, or the restarts inside running workers, have used up
   * backoffLimit.
   */
  private static Optional<JobEnding> byBackoffLimit(JobRound round) {
    // Restarts are summed over the workers that have not ended. Restarts fail the Job when they
    // reach the limit, whereas failed workers must exceed it.
    int restarts =
        round.workers.stream()
            .filter(worker -> round.spec.restartPolicy() == RestartPolicy.ON_FAILURE)
            .filter(worker -> !worker.hasEnded())
            .mapToInt(ObservedWorker::restarts)
            .sum();
    int limit = round.spec.backoffLimit();
    return failure(
        round.failures > limit || (restarts > 0 && restarts >= limit),
        "BackoffLimitExceeded",
        "Job has reached the specified backoff limit");
  }

  /**
   * Returns a failure if activeDeadlineSeconds have passed since the Job started or was last
   * resumed.
   */
  private static Optional<JobEnding> byDeadline(JobRound round) {
    Long seconds = round.spec.activeDeadlineSeconds();
    if (seconds == null || round.startTime == null || round.spec.suspend()) {
      return Optional.empty();
    }
    Instant deadline = round.startTime.plusSeconds(seconds);
    String message = "Job was active longer than specified deadline";
    return failure(!round.waitsFor(deadline), "DeadlineExceeded", message);
  }

  /**
   * Returns a failure if more than maxFailedIndexes indexes have failed, or if all indexes have
   * finished and at least one has failed.
   */
  private static Optional<JobEnding> byFailedIndexes(JobRound round) {
    int failed = round.failedIndexes == null ? 0 : round.failedIndexes.total();
    Integer maxFailed = round.spec.maxFailedIndexes();
    if (maxFailed != null && failed > maxFailed) {
      String message = "Job has exceeded the specified maximal number of failed indexes";
      return failure(true, "MaxFailedIndexesExceeded", message);
    }
    boolean all = failed + round.succeeded >= round.spec.indexes();
    return failure(failed > 0 && all, "FailedIndexes", "Job has failed indexes");
  }

  /**
   * Returns a success if the succeeded indexes satisfy a rule of the successPolicy. The remaining
   * workers are then stopped.
   */
  private static Optional<JobEnding> bySuccessPolicy(JobRound round) {
    return Optional.ofNullable(round.spec.successPolicy())
        .filter(policy -> round.spec.isIndexed())
        .flatMap(policy -> policy.firstMet(round.completedIndexes, round.spec.indexes()))
        .map(rule -> new JobEnding(false, "SuccessPolicy", "Matched rules at index " + rule));
  }

  /**
   * Returns a success if no worker is active and the required number of workers have succeeded. A
   * work queue, which sets no completions, requires one.
   */
  static Optional<JobEnding> byCompletions(JobRound round) {
    int completions = Objects.requireNonNullElse(round.spec.completions(), 1);
    String message = "Reached expected number of succeeded pods";
    return round.succeeded >= completions && round.remaining == 0
        ? Optional.of(new JobEnding(false, JobCondition.COMPLETIONS_REACHED, message))
        : Optional.empty();
  }
}
