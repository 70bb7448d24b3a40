package io.gleaner.coordinator.controller.job;

import io.gleaner.coordinator.controller.job.ObservedWorker.WorkerPhase.Failed;
import io.gleaner.coordinator.controller.job.PodFailurePolicy.Action;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Counts the workers, or the indexes of an Indexed Job, that have succeeded and failed. */
final class WorkerCounts {
  /**
   * Adds the workers that ended and are not yet counted in the status to the round's totals, and
   * updates the back-off.
   */
  static void update(JobRound round) {
    List<ObservedWorker> unsettled =
        round.workers.stream()
            .filter(worker -> !round.isSettled(worker) && belongsToJob(round.spec, worker))
            .toList();
    List<ObservedWorker> succeeded =
        unsettled.stream().filter(ObservedWorker::hasSucceeded).toList();
    List<ObservedWorker> failed = unsettled.stream().filter(w -> hasFailed(round.spec, w)).toList();
    round.failures =
        round.failed + (int) failed.stream().filter(w -> countsFailure(round.spec, w)).count();
    if (round.spec.isIndexed()) {
      IndexRanges before = round.completedIndexes.below(round.spec.indexes());
      round.completedIndexes = before.with(indexes(succeeded));
      round.succeeded = round.completedIndexes.total();
    } else {
      round.succeeded += succeeded.size();
    }
    if (round.spec.backoffLimitPerIndex() == null) {
      round.failedIndexes = null;
      round.backoff = round.backoff.after(succeeded, failed);
    } else if (round.spec.isIndexed()) {
      // The Job-wide back-off is not updated here: each index has its own, and a failed worker
      // stays unsettled until it is replaced.
      updateFailedIndexes(round, failed, round.spec.backoffLimitPerIndex());
    }
  }

  /**
   * Returns whether a worker counts for the Job. In an Indexed Job, it does not if its index is
   * missing or out of range, as happens after scaling down.
   */
  static boolean belongsToJob(JobSpec spec, ObservedWorker worker) {
    Integer index = worker.index();
    return !spec.isIndexed() || (index != null && index < spec.indexes());
  }

  /**
   * Returns whether a worker counts as failed. A terminating worker already does, unless the Job
   * waits for workers to end before it replaces them.
   */
  static boolean hasFailed(JobSpec spec, ObservedWorker worker) {
    return worker.phase() instanceof Failed
        || (!spec.replacesOnlyEnded() && worker.isTerminating());
  }

  private static boolean countsFailure(JobSpec spec, ObservedWorker worker) {
    return !spec.matches(worker, Action.IGNORE);
  }

  static IndexRanges indexes(List<ObservedWorker> workers) {
    return IndexRanges.of(
        workers.stream().map(ObservedWorker::index).filter(Objects::nonNull).toList());
  }

  private static void updateFailedIndexes(JobRound round, List<ObservedWorker> failed, int limit) {
    // An index has failed for good if its worker matches a FailIndex rule or has used up the
    // index's retries.
    List<ObservedWorker> last =
        failed.stream()
            .filter(worker ->
                round.spec.matches(worker, Action.FAIL_INDEX)
                    || (countsFailure(round.spec, worker) && worker.place().failures() >= limit))
            .toList();
    IndexRanges before = Objects.requireNonNullElse(round.failedIndexes, IndexRanges.NONE);
    IndexRanges now = before.below(round.spec.indexes()).with(indexes(last));
    round.failedIndexes = now;
    // Remember the last failed worker of each index that will be retried, because its replacement
    // inherits the index's failure counts from it.
    IndexRanges taken = round.completedIndexes.with(now).with(indexes(round.active));
    for (ObservedWorker worker : failed) {
      Integer index = worker.index();
      if (index != null && !taken.has(index)) {
        round.awaitingReplacement.merge(index, worker, WorkerCounts::later);
      }
    }
  }

  private static ObservedWorker later(ObservedWorker one, ObservedWorker other) {
    return attempts(one) <= attempts(other) && !other.end().isBefore(one.end()) ? other : one;
  }

  private static int attempts(ObservedWorker worker) {
    return worker.place().failures() + worker.place().ignoredFailures();
  }

  static CompletionSlot replacementSlot(JobSpec spec, ObservedWorker failed) {
    CompletionSlot place = failed.place();
    return countsFailure(spec, failed)
        ? new CompletionSlot(place.index(), place.failures() + 1, place.ignoredFailures())
        : new CompletionSlot(place.index(), place.failures(), place.ignoredFailures() + 1);
  }

  /** Returns the back-off for the failed worker's index. Ignored failures lengthen it too. */
  static Backoff backoff(ObservedWorker failed) {
    return new Backoff(attempts(failed) + 1, failed.end());
  }

  /**
   * Marks finished workers as settled and adds their failures to the status, so that each is
   * counted once. If the Job is failing, workers that are still running count as failed
   * immediately. If it is succeeding, they do not count.
   */
  static void settle(JobRound round, @Nullable JobEnding ending) {
    boolean fails = ending != null && ending.isFailure();
    for (ObservedWorker worker : round.workers) {
      boolean failed = hasFailed(round.spec, worker);
      boolean waits = failed && worker.equals(round.awaitingReplacement.get(worker.index()));
      boolean finished = ending != null || worker.hasSucceeded() || (failed && !waits);
      if (finished && round.settle(worker)) {
        boolean counts = belongsToJob(round.spec, worker) && countsFailure(round.spec, worker);
        round.failed += counts && !worker.hasSucceeded() && (failed || fails) ? 1 : 0;
      }
    }
  }
}
