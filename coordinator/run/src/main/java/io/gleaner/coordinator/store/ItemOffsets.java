package io.gleaner.coordinator.store;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/** An offset in a file for some of a Job's items. Eight bytes each if dense. */
public final class ItemOffsets {
  /** The others have none. */
  public static final long NONE = -1;

  private static final int PAGE = 512;

  /** Counted from 1. In the last place of a page: how many of it are not 0. */
  private final Map<Long, long[]> pages = new HashMap<>();

  public long get(long index) {
    long[] page = pages.get(index / PAGE);
    return page == null ? NONE : page[(int) (index % PAGE)] - 1;
  }

  /** Puts an offset in the place of the one before, which is returned. */
  public long put(long index, long offset) {
    if (offset == NONE && !pages.containsKey(index / PAGE)) {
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

  /** Shows every item that has an offset, ascending; the one that is shown may be changed. */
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
