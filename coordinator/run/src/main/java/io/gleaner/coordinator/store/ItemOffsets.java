package io.gleaner.coordinator.store;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** Maps item indexes to offsets in a file. Where indexes are dense, each takes eight bytes. */
public final class ItemOffsets {
  /** The value for an item that has no offset. */
  public static final long NONE = -1;

  private static final int PAGE = 512;

  /**
   * Pages of offsets, each stored plus 1 so that 0 means none. The last element of a page counts
   * its entries.
   */
  private final Map<Long, long[]> pages = new HashMap<>();

  public long get(long index) {
    long[] page = pages.isEmpty() ? null : pages.get(index / PAGE);
    return page == null ? NONE : page[(int) (index % PAGE)] - 1;
  }

  /** Sets an item's offset, or removes it with {@link #NONE}, and returns the previous one. */
  public long put(long index, long offset) {
    if (offset == NONE && get(index) == NONE) {
      return NONE;
    }
    long[] page = pages.computeIfAbsent(index / PAGE, first -> new long[PAGE + 1]);
    int place = (int) (index % PAGE);
    long before = page[place] - 1;
    page[place] = offset + 1;
    page[PAGE] += (offset == NONE ? 0 : 1) - (before == NONE ? 0 : 1);
    if (page[PAGE] == 0) {
      pages.remove(index / PAGE);
    }
    return before;
  }

  boolean isEmpty() {
    return pages.isEmpty();
  }

  /**
   * Visits each index that has an offset, in ascending order. The visitor may change the current
   * entry.
   */
  public void forEach(LongConsumer item) {
    for (long number : pages.keySet().stream().sorted().toList()) {
      for (long index = number * PAGE; index < (number + 1) * PAGE; index++) {
        if (get(index) != NONE) {
          item.accept(index);
        }
      }
    }
  }
}
