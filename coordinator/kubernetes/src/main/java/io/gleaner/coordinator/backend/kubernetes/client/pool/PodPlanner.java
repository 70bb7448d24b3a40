package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.client.pool.PodDemand.Wanted;
import io.gleaner.coordinator.backend.kubernetes.client.pool.SizedPod.Stage;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSize;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.backend.sharing.SharePlanner;
import io.gleaner.coordinator.backend.sharing.SharedWorker;
import io.gleaner.coordinator.backend.sharing.SharedWorker.Use;
import io.gleaner.coordinator.backend.sharing.SharingRules;
import io.gleaner.coordinator.backend.sharing.SizeGroup;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which pods a run needs. It retires the pods that are idle or beyond the limit, lets a
 * {@link SharePlanner} share the limit, and takes the sizes from {@link PodDemand}. The class does
 * no I/O, and is not thread-safe.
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

  private SharePlanner sharing = new SharePlanner(SharingRules.forPods(TURN, MAX_STARTS));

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
    List<Size> waiting =
        backlog.next().stream().map(item -> item.needs().size()).distinct().toList();
    List<SizedPod> sorted = pods.stream().sorted(CHEAPEST_LOSS).toList();
    Set<SizedPod> surplus = surplus(sorted, waiting, limit, now);
    List<Wanted> groups = demand.of(backlog, pods, now);
    List<SharedWorker> workers =
        sorted.stream()
            .map(pod -> surplus.contains(pod) ? pod.seenIn(Stage.LEAVING, now) : pod)
            .map(pod -> describe(pod, groups, waiting))
            .toList();

    SharePlanner.Plan shares =
        sharing.plan(groups.stream().map(Wanted::request).toList(), workers, limit, now);
    sharing = shares.next();

    List<SizedPod> retired =
        sorted.stream()
            .filter(pod -> surplus.contains(pod) || shares.retire().contains(pod.job()))
            .toList();
    long free = limit - pods.size() + retired.stream().filter(SizedPod::isPending).count();
    if (free > shares.start().size()) {
      demand.retryBlockedSizes();
    }
    Map<Size, PodSize> sizes =
        groups.stream().collect(Collectors.toMap(Wanted::least, Wanted::pod));
    return new Plan(
        shares.start().stream()
            .limit(Math.max(0, free))
            .map(start -> Objects.requireNonNull(sizes.get(start.group())))
            .toList(),
        retired);
  }

  /** Returns the pods that exceed the limit or have been idle for too long. */
  private static Set<SizedPod> surplus(
      List<SizedPod> pods, List<Size> waiting, int limit, Instant now) {
    List<SizedPod> active = pods.stream().filter(pod -> pod.stage() != Stage.LEAVING).toList();
    Set<SizedPod> surplus = new HashSet<>();
    for (SizedPod pod : active) {
      int staying = active.size() - surplus.size();
      boolean unused =
          pod.stage() != Stage.BUSY
              && waiting.stream().noneMatch(pod.size()::takes)
              && !now.isBefore(pod.since().plus(IDLE_TIME));
      boolean lastSmallPod =
          waiting.isEmpty() && staying == 1 && pod.size().least().equals(Size.NONE);
      if (staying > limit || (unused && !lastSmallPod)) {
        surplus.add(pod);
      }
    }
    return surplus;
  }

  private SharedWorker describe(SizedPod pod, List<Wanted> groups, List<Size> waiting) {
    PodSize size = pod.size();
    SharedWorker.Stage stage =
        switch (pod.stage()) {
          case BLOCKED, STARTING ->
              demand.isStuck(pod) ? SharedWorker.Stage.STUCK : SharedWorker.Stage.PENDING;
          case IDLE, BUSY -> SharedWorker.Stage.WORKING;
          case LEAVING -> SharedWorker.Stage.LEAVING;
        };
    return new SharedWorker(
        pod.job(),
        size.least(),
        size.capacity(),
        /* places= */ 1,
        pod.stage() == Stage.BUSY ? 0 : size.items(),
        stage,
        stage == SharedWorker.Stage.WORKING ? pod.startedAt() : pod.since(),
        useOf(size, groups, waiting));
  }

  private static Use useOf(PodSize size, List<Wanted> groups, List<Size> waiting) {
    if (waiting.stream().noneMatch(size::takes)) {
      return Use.NONE;
    }
    return groups.stream().anyMatch(group -> group.hasOutgrown(size)) ? Use.OUTGROWN : Use.NEEDED;
  }
}
