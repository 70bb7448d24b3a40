package io.gleaner.coordinator.backend.sharing;

import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Waiting items that are similar enough to share workers, for backends that choose the size of
 * their workers. The bounds between groups are fixed: 2, 8, 32 ... CPUs, 1, 4, 16 ... GiB of
 * memory, and 0, 1, 4 ... GPUs. An amount on a bound belongs to the lower group.
 *
 * @param least the lower bound, which identifies the group and is the least size of its workers
 * @param samples the known items, from small to large, of which there is at least one
 */
public record SizeGroup(Size least, List<Sample> samples) {
  private static final int FACTOR = 4;
  private static final long SMALL_CPUS = 2L * ItemResources.PARTS;
  private static final long SMALL_MEMORY = 1024 * MemorySize.MIB;

  /** Orders sizes by their scarcest resource first. */
  public static final Comparator<Size> ASCENDING =
      Comparator.comparingLong(Size::milliGpus)
          .thenComparingLong(Size::memoryBytes)
          .thenComparingLong(Size::milliCpus);

  /** A waiting item that stands for {@code weight} items of its class. */
  public record Sample(long index, Size size, double weight) {}

  /**
   * Returns the groups of the waiting items, the largest first.
   *
   * @param possible whether a worker can have this capacity. Items that fit no worker are left out.
   *     So are those that no worker could hold as well as the rest of their group, until that rest
   *     has started.
   */
  public static List<SizeGroup> of(Backlog backlog, Predicate<Size> possible) {
    Map<Size, List<Sample>> groups = new TreeMap<>(ASCENDING.reversed());
    for (Backlog.SizeClass each : backlog.classes()) {
      double weight = (double) each.count() / each.first().size();
      for (Backlog.Waiting item : each.first()) {
        Size size = item.needs().size();
        Size least = lowerBound(size);
        if (possible.test(size.max(largestOf(groups.getOrDefault(least, List.of()))))) {
          groups
              .computeIfAbsent(least, key -> new ArrayList<>())
              .add(new Sample(item.index(), size, weight));
        }
      }
    }
    groups.values().forEach(it -> it.sort(Comparator.comparing(Sample::size, ASCENDING)));
    return groups.entrySet().stream()
        .map(it -> new SizeGroup(it.getKey(), List.copyOf(it.getValue())))
        .toList();
  }

  private static Size lowerBound(Size size) {
    return new Size(
        lowerBound(size.milliCpus(), SMALL_CPUS),
        lowerBound(size.memoryBytes(), SMALL_MEMORY),
        Math.max(Long.signum(size.milliGpus()), lowerBound(size.milliGpus(), ItemResources.PARTS)));
  }

  private static long lowerBound(long amount, long firstBound) {
    long bound = firstBound;
    while (bound <= (amount - 1) / FACTOR) {
      bound *= FACTOR;
    }
    return amount > bound ? bound + 1 : 0;
  }

  /** Returns about how many items wait. */
  public long count() {
    return Math.round(totalWeight());
  }

  /** Returns the smallest size into which each of the items fits. */
  public Size largest() {
    return largestOf(samples);
  }

  private static Size largestOf(List<Sample> samples) {
    return samples.stream().map(Sample::size).reduce(Size.NONE, Size::max);
  }

  /** Returns the capacity for this many items at once: the largest, and average ones beside it. */
  public Size capacityFor(int items) {
    return largest().plus(average().times(items - 1));
  }

  /** Returns the average size of the items. */
  public Size average() {
    return new Size(mean(Size::milliCpus), mean(Size::memoryBytes), mean(Size::milliGpus));
  }

  /** Returns the smaller half of the items, with which to search for a limit that is not known. */
  public SizeGroup smallerHalf() {
    return new SizeGroup(least, samples.subList(0, (samples.size() + 1) / 2));
  }

  private long mean(ToLongFunction<Size> amount) {
    double sum = samples.stream().mapToDouble(it -> it.weight * amount.applyAsLong(it.size)).sum();
    return Math.round(sum / totalWeight());
  }

  private double totalWeight() {
    return samples.stream().mapToDouble(Sample::weight).sum();
  }
}
