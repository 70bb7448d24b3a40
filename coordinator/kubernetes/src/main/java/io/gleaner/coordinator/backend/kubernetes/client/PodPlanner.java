package io.gleaner.coordinator.backend.kubernetes.client;

import io.gleaner.coordinator.backend.SizeGroup;
import io.gleaner.coordinator.backend.kubernetes.client.PodDemand.Wanted;
import io.gleaner.coordinator.backend.kubernetes.client.SizedPod.Stage;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shares a run's limit on pods among the {@link SizeGroup}s of its waiting items. The class does no
 * I/O, and is not thread-safe.
 *
 * <p>Groups get equal numbers of pods, as far as they can use them, and take turns if there are
 * more groups than pods.
 */
final class PodPlanner {
  /** How long a pod stays while it has nothing to do. */
  static final Duration IDLE_TIME = Duration.ofSeconds(10);

  /** How long a pod works before it gives way to a group that has waited as long. */
  static final Duration TURN = Duration.ofMinutes(5);

  /** Limits how long creating pods keeps the run's loop from its other work. */
  private static final int MAX_STARTS = 50;

  private static final Comparator<SizedPod> CHEAPEST_LOSS =
      Comparator.comparing(SizedPod::stage)
          .thenComparing(pod -> pod.size().capacity(), SizeGroup.ASCENDING.reversed());

  private final PodSizing sizing;
  private final PodDemand demand;

  /**
   * For each group, by its least size: since when no pod has been able to take its largest item.
   */
  private final Map<Size, Instant> unservedSince = new HashMap<>();

  /** The pods to create, and those that should go once they have finished their items. */
  record Plan(List<PodSize> start, List<SizedPod> retire) {}

  PodPlanner(PodSizing sizing) {
    this.sizing = sizing;
    this.demand = new PodDemand(sizing);
  }

  Plan plan(Backlog backlog, List<SizedPod> pods, int limit, Instant now) {
    if (backlog.classes().isEmpty() && pods.isEmpty()) {
      // Only workers acknowledge the messages of ended items, so a Job always has one.
      return new Plan(List.of(sizing.smallestPod()), List.of());
    }
    Round round = new Round(backlog, pods, limit, now);
    round.retireSurplus();
    round.share(demand.of(backlog, pods, now));
    long free = limit - pods.size() + round.retired.stream().filter(SizedPod::isPending).count();
    if (free > round.planned.size()) {
      demand.retryBlockedSizes();
    }
    return new Plan(round.planned.stream().limit(Math.max(0, free)).toList(), round.retired);
  }

  /** The decisions of one call. A planned pod may have to wait until a retired one has gone. */
  private final class Round {
    private final List<SizedPod> pods;
    private final int limit;
    private final Instant now;
    private final List<Size> waiting;
    private final List<SizedPod> staying;
    private final List<SizedPod> retired = new ArrayList<>();
    private final List<PodSize> planned = new ArrayList<>();

    Round(Backlog backlog, List<SizedPod> pods, int limit, Instant now) {
      this.pods = pods;
      this.limit = limit;
      this.now = now;
      waiting = backlog.next().stream().map(item -> item.needs().size()).distinct().toList();
      staying = new ArrayList<>(pods);
      staying.removeIf(pod -> pod.stage() == Stage.LEAVING);
      staying.sort(CHEAPEST_LOSS);
    }

    void retireSurplus() {
      for (SizedPod pod : List.copyOf(staying)) {
        boolean unused =
            pod.stage() != Stage.BUSY && !isUseful(pod) && hasPassed(IDLE_TIME, pod.since());
        boolean lastSmallPod =
            waiting.isEmpty() && staying.size() == 1 && pod.size().least().equals(Size.NONE);
        if (staying.size() > limit || (unused && !lastSmallPod)) {
          retire(pod);
        }
      }
    }

    void share(List<Wanted> groups) {
      List<Size> unserved =
          groups.stream().filter(group -> !isServed(group)).map(Wanted::least).toList();
      unservedSince.keySet().retainAll(unserved);
      unserved.forEach(least -> unservedSince.putIfAbsent(least, now));
      // No group should count on the place of a pod whose last item may run for hours.
      long places =
          limit
              - pods.stream()
                  .filter(pod -> pod.stage() == Stage.LEAVING && hasPassed(TURN, pod.since()))
                  .count();
      Comparator<Wanted> neediest =
          Comparator.comparing(
                  (Wanted group) -> isServed(group) ? Instant.MAX : waitingSince(group))
              .thenComparingLong(group -> sizesOf(group, pod -> true).count());
      List<Wanted> open = new ArrayList<>(groups);
      while (!open.isEmpty() && planned.size() < MAX_STARTS) {
        Wanted group = Collections.min(open, neediest);
        if (wantsMore(group) && (staying.size() + planned.size() < places || makeRoomFor(group))) {
          planned.add(group.pod());
        } else {
          open.remove(group);
        }
      }
    }

    private boolean wantsMore(Wanted group) {
      long freeSlots =
          sizesOf(group, pod -> pod.stage() != Stage.BUSY && isUseful(pod))
              .mapToLong(PodSize::items)
              .sum();
      return !isServed(group) || group.count() > freeSlots;
    }

    private boolean makeRoomFor(Wanted group) {
      // One blocked pod stays if it can, because an autoscaler adds a node only for a pending pod.
      boolean dropBlocked =
          !isServed(group) || staying.stream().filter(demand::isStuck).count() > 1;
      if (retireFirst(pod -> !isUseful(pod) || (dropBlocked && demand.isStuck(pod)))) {
        return true;
      }
      // Useful pods give way one at a time, because the cluster may have no room for the new size.
      if (sizesOf(group, SizedPod::isPending).anyMatch(size -> size.takes(group.largest()))) {
        return false;
      }
      long own = sizesOf(group, pod -> true).count();
      Map<Size, Long> counts =
          staying.stream()
              .collect(Collectors.groupingBy(pod -> pod.size().least(), Collectors.counting()));
      boolean starving = !isServed(group) && hasPassed(TURN, waitingSince(group));
      return retireFirst(pod -> counts.getOrDefault(pod.size().least(), 0L) > own + 1)
          || retireFirst(
              pod ->
                  !pod.isPending()
                      && hasPassed(TURN, pod.startedAt())
                      && (starving || group.hasOutgrown(pod.size())));
    }

    private boolean retireFirst(Predicate<SizedPod> test) {
      Optional<SizedPod> first = staying.stream().filter(test).findFirst();
      first.ifPresent(this::retire);
      return first.isPresent();
    }

    private void retire(SizedPod pod) {
      staying.remove(pod);
      retired.add(pod);
    }

    /**
     * Returns the sizes of a group's planned pods, and of those that pass a test and are not stuck.
     */
    private Stream<PodSize> sizesOf(Wanted group, Predicate<SizedPod> test) {
      return Stream.concat(
              planned.stream(),
              staying.stream()
                  .filter(pod -> !demand.isStuck(pod) && test.test(pod))
                  .map(SizedPod::size))
          .filter(size -> size.least().equals(group.least()));
    }

    private boolean isServed(Wanted group) {
      return sizesOf(group, pod -> true).anyMatch(size -> size.takes(group.largest()));
    }

    private Instant waitingSince(Wanted group) {
      return unservedSince.getOrDefault(group.least(), now);
    }

    private boolean isUseful(SizedPod pod) {
      return waiting.stream().anyMatch(pod.size()::takes);
    }

    private boolean hasPassed(Duration time, Instant since) {
      return !now.isBefore(since.plus(time));
    }
  }
}
