package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.JobSpec.CompletionMode;
import io.gleaner.coordinator.controller.job.JobSpec.PodReplacementPolicy;
import io.gleaner.coordinator.controller.job.JobSpec.RestartPolicy;
import io.gleaner.coordinator.controller.job.JobSpec.SuccessPolicy;
import org.jspecify.annotations.Nullable;

/**
 * Puts a {@link JobSpec} together; begins with Kubernetes' defaults for a Job that says nothing.
 */
final class JobSpecBuilder {
  private int parallelism = 1;
  private @Nullable Integer completions = 1;
  private CompletionMode completionMode = CompletionMode.NON_INDEXED;
  private int backoffLimit = JobSpec.DEFAULT_BACKOFF_LIMIT;
  private @Nullable Integer backoffLimitPerIndex;
  private @Nullable Integer maxFailedIndexes;
  private @Nullable PodFailurePolicy podFailurePolicy;
  private @Nullable SuccessPolicy successPolicy;
  private PodReplacementPolicy replacement = PodReplacementPolicy.TERMINATING_OR_FAILED;
  private RestartPolicy restartPolicy = RestartPolicy.NEVER;
  private @Nullable Long activeDeadlineSeconds;
  private @Nullable Integer ttlSecondsAfterFinished;
  private boolean suspend;
  private @Nullable String managedBy;

  /** A Job of one worker that is to succeed once. */
  JobSpecBuilder() {}

  JobSpecBuilder(JobSpec spec) {
    parallelism = spec.parallelism();
    completions = spec.completions();
    completionMode = spec.completionMode();
    backoffLimit = spec.backoffLimit();
    backoffLimitPerIndex = spec.backoffLimitPerIndex();
    maxFailedIndexes = spec.maxFailedIndexes();
    podFailurePolicy = spec.podFailurePolicy();
    successPolicy = spec.successPolicy();
    replacement = spec.podReplacementPolicy();
    restartPolicy = spec.restartPolicy();
    activeDeadlineSeconds = spec.activeDeadlineSeconds();
    ttlSecondsAfterFinished = spec.ttlSecondsAfterFinished();
    suspend = spec.suspend();
    managedBy = spec.managedBy();
  }

  JobSpecBuilder parallelism(int value) {
    parallelism = value;
    return this;
  }

  JobSpecBuilder completions(@Nullable Integer value) {
    completions = value;
    return this;
  }

  JobSpecBuilder completionMode(CompletionMode value) {
    completionMode = value;
    return this;
  }

  /** An Indexed Job with so many indexes. */
  JobSpecBuilder indexed(int indexes) {
    return completionMode(CompletionMode.INDEXED).completions(indexes);
  }

  JobSpecBuilder backoffLimit(int value) {
    backoffLimit = value;
    return this;
  }

  JobSpecBuilder backoffLimitPerIndex(@Nullable Integer value) {
    backoffLimitPerIndex = value;
    return this;
  }

  JobSpecBuilder maxFailedIndexes(@Nullable Integer value) {
    maxFailedIndexes = value;
    return this;
  }

  JobSpecBuilder podFailurePolicy(@Nullable PodFailurePolicy value) {
    podFailurePolicy = value;
    return value == null ? this : podReplacementPolicy(PodReplacementPolicy.FAILED);
  }

  JobSpecBuilder successPolicy(@Nullable SuccessPolicy value) {
    successPolicy = value;
    return this;
  }

  JobSpecBuilder podReplacementPolicy(PodReplacementPolicy value) {
    replacement = value;
    return this;
  }

  JobSpecBuilder restartPolicy(RestartPolicy value) {
    restartPolicy = value;
    return this;
  }

  JobSpecBuilder activeDeadlineSeconds(@Nullable Long value) {
    activeDeadlineSeconds = value;
    return this;
  }

  JobSpecBuilder ttlSecondsAfterFinished(@Nullable Integer value) {
    ttlSecondsAfterFinished = value;
    return this;
  }

  JobSpecBuilder suspend(boolean value) {
    suspend = value;
    return this;
  }

  JobSpecBuilder managedBy(@Nullable String value) {
    managedBy = value;
    return this;
  }

  /**
   * The spec.
   *
   * @throws IllegalArgumentException if it can mean nothing
   */
  JobSpec build() {
    return new JobSpec(
        parallelism,
        completions,
        completionMode,
        backoffLimit,
        backoffLimitPerIndex,
        maxFailedIndexes,
        podFailurePolicy,
        successPolicy,
        replacement,
        restartPolicy,
        activeDeadlineSeconds,
        ttlSecondsAfterFinished,
        suspend,
        managedBy);
  }
}
