package io.gleaner.coordinator.job;

import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.coordinator.job.JobSpec.RestartPolicy;
import io.gleaner.coordinator.job.PodFailurePolicy.Action;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Why a Job ends: announced first, and final once its last worker has ended. */
record JobEnding(boolean isFailure, String reason, String message) {
  private static Optional<JobEnding> failure(boolean there, String reason, String message) {
    return there ? Optional.of(new JobEnding(true, reason, message)) : Optional.empty();
  }

  /** Why the Job ends, if it does before its completions are there. The first reason counts. */
  static Optional<JobEnding> early(JobRound round) {
    return announced(round, ConditionType.SUCCESS_CRITERIA_MET)
        .or(() -> announced(round, ConditionType.FAILURE_TARGET))
        .or(() -> byFailurePolicy(round))
        .or(() -> byBackoffLimit(round))
        .or(() -> byDeadline(round))
        .or(() -> byFailedIndexes(round))
        .or(() -> bySuccessPolicy(round));
  }

  /** The ending that was announced before; it is never taken back. */
  private static Optional<JobEnding> announced(JobRound round, ConditionType type) {
    boolean failure = type == ConditionType.FAILURE_TARGET;
    return round.condition(type).map(c -> new JobEnding(failure, c.reason(), c.message()));
  }

  /** Notes the ending; it is not final while something beside the workers is open. */
  void note(JobRound round, boolean open) {
    ConditionType first =
        isFailure ? ConditionType.FAILURE_TARGET : ConditionType.SUCCESS_CRITERIA_MET;
    round.note(first, true, reason, message);
    // A Job without a start time cannot have ended: one that is suspended has to be resumed first.
    // Kubernetes' API server refuses such a status.
    if (!open && round.remaining == 0 && round.terminating == 0 && round.startTime != null) {
      round.note(isFailure ? ConditionType.FAILED : ConditionType.COMPLETE, true, reason, message);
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

  /** More failures, or restarts in place, than backoffLimit bears. */
  private static Optional<JobEnding> byBackoffLimit(JobRound round) {
    // Restarts are summed over the workers that are there: the limit itself is one too many.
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

  /** Counted from the Job's start, or its last resumption. */
  private static Optional<JobEnding> byDeadline(JobRound round) {
    Long seconds = round.spec.activeDeadlineSeconds();
    if (seconds == null || round.startTime == null || round.spec.suspend()) {
      return Optional.empty();
    }
    Instant deadline = round.startTime.plusSeconds(seconds);
    String message = "Job was active longer than specified deadline";
    return failure(!round.waitsFor(deadline), "DeadlineExceeded", message);
  }

  /** Too many indexes have failed, or all that have not succeeded. */
  private static Optional<JobEnding> byFailedIndexes(JobRound round) {
    int failed = round.failedIndexes == null ? 0 : round.failedIndexes.total();
    Integer most = round.spec.maxFailedIndexes();
    if (most != null && failed > most) {
      String message = "Job has exceeded the specified maximal number of failed indexes";
      return failure(true, "MaxFailedIndexesExceeded", message);
    }
    boolean all = failed + round.succeeded >= round.spec.indexes();
    return failure(failed > 0 && all, "FailedIndexes", "Job has failed indexes");
  }

  /** Enough of the indexes that matter have succeeded: the others are stopped. */
  private static Optional<JobEnding> bySuccessPolicy(JobRound round) {
    return Optional.ofNullable(round.spec.successPolicy())
        .filter(policy -> round.spec.isIndexed())
        .flatMap(policy -> policy.firstMet(round.completedIndexes, round.spec.indexes()))
        .map(rule -> new JobEnding(false, "SuccessPolicy", "Matched rules at index " + rule));
  }

  /** All completions are there, or, in a work queue, one; and no worker is active any more. */
  static Optional<JobEnding> byCompletions(JobRound round) {
    int completions = Objects.requireNonNullElse(round.spec.completions(), 1);
    String message = "Reached expected number of succeeded pods";
    return round.succeeded >= completions && round.remaining == 0
        ? Optional.of(new JobEnding(false, JobCondition.COMPLETIONS_REACHED, message))
        : Optional.empty();
  }
}
