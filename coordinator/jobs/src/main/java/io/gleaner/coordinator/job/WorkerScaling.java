package io.gleaner.coordinator.job;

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

/** How many workers run: which are stopped, how many are started, and when. */
final class WorkerScaling {
  private static final Comparator<ObservedWorker> FIRST_TO_GO =
      Comparator.comparing((ObservedWorker worker) -> !worker.isPending())
          .thenComparing(ObservedWorker::readySince, nullsFirst(reverseOrder()))
          .thenComparing(ObservedWorker::restarts, reverseOrder())
          .thenComparing(ObservedWorker::createdAt, reverseOrder())
          .thenComparing(ObservedWorker::index, nullsLast(reverseOrder()));

  /** Starts or stops what is missing or too many; never both at once. */
  static void scale(JobRound round) {
    int active = round.active.size();
    int wanted = round.spec.suspend() ? 0 : wanted(round, active);
    List<ObservedWorker> surplus = surplus(round, active - wanted);
    for (ObservedWorker worker : surplus) {
      round.stop(worker);
      // Nobody wants it any more: its end shall say nothing about the Job.
      round.settle(worker);
    }
    int held = round.spec.replacesOnlyEnded() ? round.terminating : 0;
    int missing = wanted - active - held;
    if (!surplus.isEmpty() || missing <= 0) {
      return;
    }
    if (round.spec.isIndexed()) {
      startIndexes(round, missing);
    } else if (!isHeldUp(round, round.backoff)) {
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
    // After the first success the others find out by themselves that all is done: whoever runs may
    // run on, whatever parallelism says, and nobody is started.
    return round.succeeded > 0 ? active : round.spec.parallelism();
  }

  private static boolean isHeldUp(JobRound round, Backoff backoff) {
    Instant over = backoff.over();
    return over != null && round.waitsFor(over);
  }

  /**
   * Starts the lowest indexes that nobody works on. One that waits for its delay keeps the ones
   * above it waiting too, if parallelism has no room for both.
   */
  private static void startIndexes(JobRound round, int missing) {
    if (round.spec.backoffLimitPerIndex() == null && isHeldUp(round, round.backoff)) {
      return;
    }
    boolean kept = round.spec.replacesOnlyEnded();
    List<ObservedWorker> there =
        round.workers.stream().filter(it -> it.isActive() || (kept && it.isTerminating())).toList();
    IndexRanges failed = Objects.requireNonNullElse(round.failedIndexes, IndexRanges.NONE);
    IndexRanges taken = round.completedIndexes.with(failed).with(WorkerCounts.indexes(there));
    for (int index : taken.missing(missing, round.spec.indexes())) {
      ObservedWorker before = round.awaitingReplacement.get(index);
      if (before == null) {
        round.start(CompletionSlot.of(index));
      } else if (!isHeldUp(round, WorkerCounts.backoff(before))) {
        round.start(WorkerCounts.after(round.spec, before));
      }
    }
  }

  /**
   * The active workers that are too many, in the order in which they are stopped: first, however
   * many they are, those of indexes that are gone or taken twice. Kubernetes: {@code
   * activePodsForRemoval}.
   */
  private static List<ObservedWorker> surplus(JobRound round, int tooMany) {
    List<ObservedWorker> order = new ArrayList<>(round.active);
    // Of two that are alike in everything, the one that was observed later goes first.
    Collections.reverse(order);
    order.sort(FIRST_TO_GO);
    Set<ObservedWorker> useless = new HashSet<>();
    Set<@Nullable Integer> taken = new HashSet<>();
    // From the end: of several with one index the last to go stays.
    for (int i = order.size() - 1; i >= 0 && round.spec.isIndexed(); i--) {
      ObservedWorker worker = order.get(i);
      if (!WorkerCounts.isOfJob(round.spec, worker) || !taken.add(worker.index())) {
        useless.add(worker);
      }
    }
    order.sort(Comparator.comparing(worker -> !useless.contains(worker)));
    return order.subList(0, Math.max(useless.size(), Math.min(order.size(), tooMany)));
  }
}
