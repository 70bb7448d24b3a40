package io.gleaner.coordinator.watch.statistics;

import io.gleaner.item.ItemNames;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.ResourceUsage;
import io.gleaner.report.ReleasedTexts;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Accumulates the memory and CPU time of a Job's results. Not thread-safe. */
public final class UsageHistory implements Consumer<ItemResult> {
  private static final int MAX_ITEMS = 50;
  private static final int MAX_NAME_LENGTH = 80;

  /** An item that ends this soon may have been skipped, or have ended before the first sample. */
  private static final long MAX_UNSAMPLED_MILLIS = 50;

  private static final Comparator<Item> LARGEST_FIRST =
      Comparator.comparingLong(Item::peakMemoryBytes)
          .thenComparingLong(Item::cpuMillis)
          .reversed()
          .thenComparingLong(Item::index);

  private final NavigableSet<Item> largest = new TreeSet<>(LARGEST_FIRST);

  /** The items whose latest result is a failure for lack of memory. */
  private final BitSet failed = new BitSet();

  private final ItemNames names;
  private long measured;
  private long cpuMillis;
  private long recovered;
  private boolean lacksItem;

  /** Creates a history without results. */
  public UsageHistory(ItemNames names) {
    this.names = names;
  }

  /**
   * What the results say so far.
   *
   * @param measured the number of results whose usage is known
   * @param cpuMillis the CPU time of those results together
   * @param recovered how many items succeeded after they had run out of memory
   * @param failed how many items ran out of memory in their last attempt
   * @param largest the items with the highest peak memory, highest first
   */
  public record Usage(
      long measured, long cpuMillis, long recovered, long failed, List<Item> largest) {}

  /** The usage of one item's last attempt. A figure that was not measured is -1. */
  public record Item(
      long index, String name, long peakMemoryBytes, long cpuMillis, long durationMillis) {}

  @Override
  public void accept(ItemResult result) {
    // An item that was done before an update has a negative index.
    if (result.index() >= 0) {
      failed.set(Math.toIntExact(result.index()), !result.done() && isOutOfMemory(result.error()));
    }
    if (result.done()
        && !result.earlier().isEmpty()
        && result.earlier().stream().anyMatch(it -> isOutOfMemory(it.error()))) {
      recovered++;
    }
    ResourceUsage usage = result.usage();
    if (!usage.isKnown()) {
      lacksItem |= result.durationMillis() > MAX_UNSAMPLED_MILLIS;
      return;
    }
    measured++;
    cpuMillis += Math.max(0, usage.cpuMillis());
    if (largest.size() < MAX_ITEMS || LARGEST_FIRST.compare(item(result, ""), largest.last()) < 0) {
      largest.add(item(result, names.name(result.item(), MAX_NAME_LENGTH)));
      if (largest.size() > MAX_ITEMS) {
        largest.pollLast();
      }
    }
  }

  private static Item item(ItemResult result, String name) {
    ResourceUsage usage = result.usage();
    return new Item(
        result.index(), name, usage.peakMemoryBytes(), usage.cpuMillis(), result.durationMillis());
  }

  private static boolean isOutOfMemory(String error) {
    return ReleasedTexts.ranOutOfMemory(error);
  }

  /** Returns whether an item has run without being measured, as one that calls srun does. */
  public boolean lacksItem() {
    return lacksItem;
  }

  /** Returns a snapshot of the figures. */
  public Usage usage() {
    return new Usage(measured, cpuMillis, recovered, failed.cardinality(), List.copyOf(largest));
  }
}
