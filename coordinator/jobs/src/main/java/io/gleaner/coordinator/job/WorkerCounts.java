package io.gleaner.coordinator.job;

import io.gleaner.coordinator.job.ObservedWorker.WorkerPhase.Failed;
import io.gleaner.coordinator.job.PodFailurePolicy.Action;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How many workers, or which indexes, have succeeded and failed. */
final class WorkerCounts {
  /** Adds up what has ended, with what the status has not counted yet. */
  static void take(JobRound round) {
    List<ObservedWorker> fresh =
        round.workers.stream()
            .filter(worker -> !round.isSettled(worker) && isOfJob(round.spec, worker))
            .toList();
    List<ObservedWorker> succeeded = fresh.stream().filter(ObservedWorker::hasSucceeded).toList();
    List<ObservedWorker> failed = fresh.stream().filter(w -> hasFailed(round.spec, w)).toList();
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
      // A failed worker is fresh until it is replaced, and each index has its own delays.
      takeFailedIndexes(round, failed, round.spec.backoffLimitPerIndex());
    }
  }

  /** Whether a worker counts for the Job at all: one of an index that is gone does not. */
  static boolean isOfJob(JobSpec spec, ObservedWorker worker) {
    Integer index = worker.index();
    return !spec.isIndexed() || (index != null && index < spec.indexes());
  }

  /** One that somebody else asked to stop has failed at once, unless it keeps its place. */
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

  private static void takeFailedIndexes(JobRound round, List<ObservedWorker> failed, int limit) {
    // The last failure of an index: the policy says so, or it is out of retries.
    List<ObservedWorker> last =
        failed.stream()
            .filter(
                worker ->
                    round.spec.matches(worker, Action.FAIL_INDEX)
                        || (countsFailure(round.spec, worker)
                            && worker.place().failures() >= limit))
            .toList();
    IndexRanges before = Objects.requireNonNullElse(round.failedIndexes, IndexRanges.NONE);
    IndexRanges now = before.below(round.spec.indexes()).with(indexes(last));
    round.failedIndexes = now;
    // The last failed worker of each index that is to be tried again: its replacement takes over
    // how often the index has failed, so it must be known until then.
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

  static CompletionSlot after(JobSpec spec, ObservedWorker failed) {
    CompletionSlot place = failed.place();
    return countsFailure(spec, failed)
        ? new CompletionSlot(place.index(), place.failures() + 1, place.ignoredFailures())
        : new CompletionSlot(place.index(), place.failures(), place.ignoredFailures() + 1);
  }

  /** The delays of one index, which count ignored failures too. */
  static Backoff backoff(ObservedWorker failed) {
    return new Backoff(attempts(failed) + 1, failed.end());
  }

  /**
   * Takes workers into the counts of the status, each of them once. When the Job fails, all count
   * as failed that have not ended, at once; when it succeeds, none of them counts.
   */
  static void settle(JobRound round, @Nullable JobEnding ending) {
    boolean fails = ending != null && ending.isFailure();
    for (ObservedWorker worker : round.workers) {
      boolean failed = hasFailed(round.spec, worker);
      boolean waits = failed && worker.equals(round.awaitingReplacement.get(worker.index()));
      boolean over = ending != null || worker.hasSucceeded() || (failed && !waits);
      if (over && round.settle(worker)) {
        boolean counts = isOfJob(round.spec, worker) && countsFailure(round.spec, worker);
        round.failed += counts && !worker.hasSucceeded() && (failed || fails) ? 1 : 0;
      }
    }
  }
}
