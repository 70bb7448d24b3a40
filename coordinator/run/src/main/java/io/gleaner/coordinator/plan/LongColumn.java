package io.gleaner.coordinator.plan;

import java.util.Arrays;

/** An unbounded array of numbers, in which long stretches of zeros take no memory. */
public final class LongColumn {
  private static final int PAGE_BITS = 12;
  private static final int PAGE_MASK = (1 << PAGE_BITS) - 1;

  private long[][] pages = {};

  /** Returns the number in a row, which is 0 until it is set. */
  public long get(int row) {
    int page = row >>> PAGE_BITS;
    return page < pages.length && pages[page] != null ? pages[page][row & PAGE_MASK] : 0;
  }

  /** Sets the number in a row. */
  public void set(int row, long value) {
    if (value == 0 && get(row) == 0) {
      return;
    }
    int page = row >>> PAGE_BITS;
    if (page >= pages.length) {
      pages = Arrays.copyOf(pages, 2 * page + 1);
    }
    if (pages[page] == null) {
      pages[page] = new long[PAGE_MASK + 1];
    }
    pages[page][row & PAGE_MASK] = value;
  }
}
