package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The status of a Job: the fields of Kubernetes' JobStatus, plus the state that the controller
 * needs between reconciliations.
 *
 * @param startTime when the Job was started or last resumed, or null while it is suspended
 * @param completionTime when the Job completed, or null if it is unfinished or has failed
 * @param active the number of workers that are running, including those that the accompanying
 *     actions start
 * @param terminating the number of workers that were asked to stop and have not ended
 * @param succeeded the number of succeeded workers, or of succeeded indexes in an Indexed Job
 * @param failed the number of failures that count against backoffLimit
 * @param completedIndexes the indexes that succeeded; empty if the Job is not Indexed
 * @param failedIndexes the indexes that have no retries left, or null without backoffLimitPerIndex
 * @param backoff the failures since the last success; unused with backoffLimitPerIndex
 * @param settled the ids of observed workers that no longer affect the counts, because they were
 *     already counted or were stopped as surplus. In Kubernetes, these are the pods without the
 *     tracking finalizer.
 */
public record JobStatus(
    @Nullable Instant startTime,
    @Nullable Instant completionTime,
    int active,
    int ready,
    int terminating,
    int succeeded,
    int failed,
    IndexRanges completedIndexes,
    @Nullable IndexRanges failedIndexes,
    List<JobCondition> conditions,
    Backoff backoff,
    Set<String> settled) {
  /** The status of a Job that was never reconciled. */
  public static final JobStatus NEW =
      new JobStatus(
          null, null, 0, 0, 0, 0, 0, IndexRanges.NONE, null, List.of(), Backoff.NONE, Set.of());

  /** Makes immutable copies of the collections. */
  public JobStatus {
    conditions = List.copyOf(conditions);
    settled = Set.copyOf(settled);
  }

  /** Returns a copy with the given conditions and the given ids of settled workers. */
  public JobStatus with(List<JobCondition> newConditions, Set<String> settledIds) {
    return new JobStatus(
        startTime,
        completionTime,
        active,
        ready,
        terminating,
        succeeded,
        failed,
        completedIndexes,
        failedIndexes,
        newConditions,
        backoff,
        settledIds);
  }

  /** Returns the condition of this type if it is currently true. */
  public Optional<JobCondition> condition(ConditionType type) {
    return conditions.stream().filter(c -> c.type() == type && c.status()).findFirst();
  }

  /** Returns whether the condition of this type is currently true. */
  public boolean is(ConditionType type) {
    return condition(type).isPresent();
  }

  /** Returns the Complete or Failed condition, or empty if the Job has not finished. */
  Optional<JobCondition> end() {
    return condition(ConditionType.COMPLETE).or(() -> condition(ConditionType.FAILED));
  }

  /**
   * Returns whether the Job is Complete or Failed. The status of a finished Job never changes
   * again.
   */
  public boolean isFinished() {
    return end().isPresent();
  }

  /**
   * Returns the text of kubectl's COMPLETIONS column, such as {@code 3/8}, or {@code 0/1 of 4} for
   * a work queue with parallelism 4.
   */
  public String completions(@Nullable Integer completions, int parallelism) {
    return completions != null
        ? succeeded + "/" + completions
        : succeeded + "/1" + (parallelism > 1 ? " of " + parallelism : "");
  }

  /**
   * Returns the text of kubectl's STATUS column, such as {@code Running} or {@code Complete}. An
   * unfinished Job that is being deleted is {@code Terminating}.
   */
  public String word(boolean deleting) {
    return Arrays.stream(ConditionType.values())
        .limit(deleting ? 2 : 5)
        .filter(this::is)
        .findFirst()
        .map(ConditionType::text)
        .orElse(deleting ? "Terminating" : "Running");
  }
}
