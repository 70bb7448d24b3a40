package io.gleaner.coordinator.controller.job;

import org.jspecify.annotations.Nullable;

/**
 * The completion that a worker is started for. The caller stores it with the worker and passes it
 * back in {@link ObservedWorker}.
 *
 * @param index the completion index, or null if the Job is not Indexed
 * @param failures the number of earlier workers that failed on this index; always 0 without
 *     backoffLimitPerIndex
 * @param ignoredFailures the number of earlier failures on this index that the failure policy
 *     ignored; they only lengthen the back-off
 */
public record CompletionSlot(@Nullable Integer index, int failures, int ignoredFailures) {
  /** The slot of every worker in a Job that is not Indexed. */
  public static final CompletionSlot ANY = new CompletionSlot(null, 0, 0);

  static CompletionSlot of(int index) {
    return new CompletionSlot(index, 0, 0);
  }
}
