package io.gleaner.coordinator.job;

import org.jspecify.annotations.Nullable;

/**
 * What a worker is started for; it is shown again with the worker.
 *
 * @param index its completion index; null if the Job is not Indexed
 * @param failures how many workers of this index failed before it; 0 without backoffLimitPerIndex
 * @param ignoredFailures how many more failed and were ignored; they only lengthen the delay
 */
public record CompletionSlot(@Nullable Integer index, int failures, int ignoredFailures) {
  /** The place of a worker of a Job that is not Indexed. */
  public static final CompletionSlot ANY = new CompletionSlot(null, 0, 0);

  static CompletionSlot of(int index) {
    return new CompletionSlot(index, 0, 0);
  }
}
