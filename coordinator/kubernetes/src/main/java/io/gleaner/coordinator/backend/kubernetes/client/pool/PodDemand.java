package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSize;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.backend.sharing.GroupRequest;
import io.gleaner.coordinator.backend.sharing.SizeGroup;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses a size of pod for each group of waiting items. It avoids the sizes for which the cluster
 * has lately had no room, so that an item that is too large does not hold up the smaller ones of
 * its group. The class does no I/O, and is not thread-safe.
 */
final class PodDemand {
  /** How long a size is avoided after its blocked pod has given way to others. */
  static final Duration RETRY_INTERVAL = Duration.ofMinutes(10);

  private final PodSizing sizing;

  /** The sizes to avoid, with the time at which a pod of each was last seen blocked. */
  private final Map<PodSize, Instant> blocked = new HashMap<>();

  /** The least sizes of the groups in which an item has needed more memory than a pod had. */
  private final Set<Size> growing = new HashSet<>();

  /**
   * The pod that a group of items wants.
   *
   * @param largest the smallest size into which each of the items fits
   * @param count about how many items wait
   */
  record Wanted(PodSize pod, Size largest, long count) {
    Size least() {
      return pod.least();
    }

    GroupRequest request() {
      return new GroupRequest(least(), largest, count, pod.items(), /* rank= */ 0);
    }

    /** Returns true for a pod of this group that was made for far fewer items than wait now. */
    boolean hasOutgrown(PodSize other) {
      return other.least().equals(least())
          && 2 * other.items() <= pod.items()
          && !pod.capacity().fitsIn(other.capacity());
    }
  }

  PodDemand(PodSizing sizing) {
    this.sizing = sizing;
  }

  /** Learns from the current pods, and returns what the groups want, the largest first. */
  List<Wanted> of(Backlog backlog, List<SizedPod> pods, Instant now) {
    List<PodSize> running =
        pods.stream().filter(pod -> !pod.isPending()).map(SizedPod::size).distinct().toList();
    pods.stream().filter(pod -> pod.isOverdue(now)).forEach(pod -> blocked.put(pod.size(), now));
    blocked.values().removeIf(seen -> now.isAfter(seen.plus(RETRY_INTERVAL)));
    // If a pod at least as large runs, the cluster is merely full.
    running.forEach(
        proven -> blocked.keySet().removeIf(it -> it.capacity().fitsIn(proven.capacity())));
    List<Wanted> wanted = new ArrayList<>();
    for (SizeGroup group :
        SizeGroup.of(backlog, size -> size.fitsIn(sizing.largest()) && !isBlocked(size))) {
      long memory = group.largest().memoryBytes();
      if (running.stream()
          .anyMatch(it ->
              !it.equals(sizing.smallestPod())
                  && it.least().equals(group.least())
                  && it.capacity().memoryBytes() < memory)) {
        growing.add(group.least());
      }
      if (blocked.keySet().stream().anyMatch(it -> it.least().equals(group.least()))) {
        wanted.add(podFor(group.smallerHalf(), Size.NONE));
      } else {
        // Without a margin, a list in ascending order would need new pods for every few items.
        boolean margin = growing.contains(group.least()) && group.count() > group.samples().size();
        wanted.add(podFor(group, new Size(0, margin ? memory / 4 : 0, 0)));
      }
    }
    return wanted;
  }

  private Wanted podFor(SizeGroup group, Size margin) {
    // Small pods get room for all their slots, because more items may be on their way.
    long expected = group.least().equals(Size.NONE) ? Long.MAX_VALUE : group.count();
    int items = (int) Math.min(sizing.concurrency(), expected);
    while (items > 1 && isBlocked(group.capacityFor(items))) {
      items /= 2;
    }
    Size capacity = sizing.capacityFor(group.capacityFor(items).max(group.largest().plus(margin)));
    return new Wanted(new PodSize(capacity, group.least(), items), group.largest(), group.count());
  }

  private boolean isBlocked(Size wanted) {
    Size capacity = sizing.capacityFor(wanted);
    return blocked.keySet().stream().anyMatch(it -> it.capacity().fitsIn(capacity));
  }

  /** Returns true if no item should count on this pod. */
  boolean isStuck(SizedPod pod) {
    return pod.stage() == SizedPod.Stage.BLOCKED && blocked.containsKey(pod.size());
  }

  /** Stops avoiding the sizes that have no blocked pod any more. */
  void retryBlockedSizes() {
    blocked.clear();
  }
}
