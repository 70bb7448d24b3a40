package io.gleaner.coordinator.backend.ssh;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;

/** Divides a fixed number of slots among hosts, in proportion to their sizes. */
final class HostShares {
  private HostShares() {}

  /**
   * What a host can take.
   *
   * @param weight its usual number of slots, at least 1
   * @param limit the most slots that it may get, which is 0 for a host that is down
   * @param rank decides between hosts that have an equal claim to a slot; the higher one wins
   */
  record Claim(int weight, int limit, int rank) {}

  /** Returns the slots of each host. Their sum is less than the total only if all are full. */
  static int[] divide(int total, List<Claim> hosts) {
    int[] shares = new int[hosts.size()];
    Queue<Integer> leastLoaded =
        new PriorityQueue<>(
            Comparator.<Integer>comparingDouble(at -> (double) shares[at] / hosts.get(at).weight())
                .thenComparingInt(at -> -hosts.get(at).rank())
                .thenComparingInt(at -> at));
    IntStream.range(0, shares.length)
        .filter(at -> hosts.get(at).limit() > 0)
        .forEach(leastLoaded::add);
    for (int given = 0; given < total && !leastLoaded.isEmpty(); given++) {
      int next = leastLoaded.remove();
      shares[next]++;
      if (shares[next] < hosts.get(next).limit()) {
        leastLoaded.add(next);
      }
    }
    return shares;
  }
}
