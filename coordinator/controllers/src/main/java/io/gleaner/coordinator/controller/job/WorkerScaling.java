package io.gleaner.coordinator.controller.job;

import static java.util.Comparator.nullsFirst;
import static java.util.Comparator.nullsLast;
import static java.util.Comparator.reverseOrder;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides how many workers a Job should have, which ones to stop, and when to start new ones. */
final class WorkerScaling {
  private static final Comparator<ObservedWorker> STOP_ORDER =
      Comparator.comparing((ObservedWorker worker) -> !worker.isPending())
          .thenComparing(ObservedWorker::readySince, nullsFirst(reverseOrder()))
          .thenComparing(ObservedWorker::restarts, reverseOrder())
          .thenComparing(ObservedWorker::createdAt, reverseOrder())
          .thenComparing(ObservedWorker::index, nullsLast(reverseOrder()));

  /** Stops surplus workers or starts missing ones, but never does both in one reconciliation. */
  static void scale(JobRound round) {
    int active = round.active.size();
    int wanted = round.spec.suspend() ? 0 : wanted(round, active);
    List<ObservedWorker> surplus = surplus(round, active - wanted);
    for (ObservedWorker worker : surplus) {
      round.stop(worker);
      // The controller stops this worker on purpose, so its exit must not count as a success or
      // failure.
      round.settle(worker);
    }
    int held = round.spec.replacesOnlyEnded() ? round.terminating : 0;
    int missing = wanted - active - held;
    if (!surplus.isEmpty() || missing <= 0) {
      return;
    }
    if (round.spec.isIndexed()) {
      startIndexes(round, missing);
    } else if (!isBackingOff(round, round.backoff)) {
      for (int i = 0; i < missing; i++) {
        round.start(CompletionSlot.ANY);
      }
    }
  }

  private static int wanted(JobRound round, int active) {
    Integer completions = round.spec.completions();
    if (completions != null) {
      int left = Math.max(0, completions - round.succeeded);
      return Math.min(left, round.spec.parallelism());
    }
    // In a work queue, the first success means that the queue is empty, and the other workers will
    // exit by themselves. So none is stopped, even above parallelism, and none is started.
    return round.succeeded > 0 ? active : round.spec.parallelism();
  }

  private static boolean isBackingOff(JobRound round, Backoff backoff) {
    Instant nextStartAt = backoff.nextStartAt();
    return nextStartAt != null && round.waitsFor(nextStartAt);
  }

  /**
   * Starts workers for the lowest indexes that are unfinished and have no worker. An index that is
   * waiting for its back-off still uses up one unit of parallelism, so it can delay higher indexes.
   */
  private static void startIndexes(JobRound round, int missing) {
    if (round.spec.backoffLimitPerIndex() == null && isBackingOff(round, round.backoff)) {
      return;
    }
    boolean waitsForExit = round.spec.replacesOnlyEnded();
    List<ObservedWorker> occupying =
        round.workers.stream()
            .filter(it -> it.isActive() || (waitsForExit && it.isTerminating()))
            .toList();
    IndexRanges failed = Objects.requireNonNullElse(round.failedIndexes, IndexRanges.NONE);
    IndexRanges taken = round.completedIndexes.with(failed).with(WorkerCounts.indexes(occupying));
    for (int index : taken.missing(missing, round.spec.indexes())) {
      ObservedWorker before = round.awaitingReplacement.get(index);
      if (before == null) {
        round.start(CompletionSlot.of(index));
      } else if (!isBackingOff(round, WorkerCounts.backoff(before))) {
        round.start(WorkerCounts.replacementSlot(round.spec, before));
      }
    }
  }

  /**
   * Returns the active workers to stop, in order, like Kubernetes' {@code activePodsForRemoval}.
   * Workers with an out-of-range or duplicate index come first and are always included, even if
   * they are more than {@code tooMany}.
   */
  private static List<ObservedWorker> surplus(JobRound round, int tooMany) {
    List<ObservedWorker> order = new ArrayList<>(round.active);
    // The sort is stable, so of two otherwise equal workers, the one started later is stopped
    // first.
    Collections.reverse(order);
    order.sort(STOP_ORDER);
    Set<ObservedWorker> badIndex = new HashSet<>();
    Set<@Nullable Integer> taken = new HashSet<>();
    // Iterate backwards, so that among workers with the same index, the one that would be stopped
    // last is kept.
    for (int i = order.size() - 1; i >= 0 && round.spec.isIndexed(); i--) {
      ObservedWorker worker = order.get(i);
      if (!WorkerCounts.belongsToJob(round.spec, worker) || !taken.add(worker.index())) {
        badIndex.add(worker);
      }
    }
    order.sort(Comparator.comparing(worker -> !badIndex.contains(worker)));
    return order.subList(0, Math.max(badIndex.size(), Math.min(order.size(), tooMany)));
  }
}
