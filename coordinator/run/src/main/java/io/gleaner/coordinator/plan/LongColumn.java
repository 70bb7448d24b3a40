package io.gleaner.coordinator.plan;

import java.util.ArrayList;
import java.util.List;

/** An unbounded array of numbers, in which long stretches of zeros take no memory. */
public final class LongColumn {
  private static final int PAGE = 1 << 12;
  private static final long[] ZEROS = {};

  private final List<long[]> pages = new ArrayList<>();

  /** Returns the number in a row, which is 0 until it is set. */
  public long get(int row) {
    long[] page = row / PAGE < pages.size() ? pages.get(row / PAGE) : ZEROS;
    return page.length == 0 ? 0 : page[row % PAGE];
  }

  /** Sets the number in a row. */
  public void set(int row, long value) {
    if (get(row) == value) {
      return;
    }
    while (pages.size() <= row / PAGE) {
      pages.add(ZEROS);
    }
    if (pages.get(row / PAGE).length == 0) {
      pages.set(row / PAGE, new long[PAGE]);
    }
    pages.get(row / PAGE)[row % PAGE] = value;
  }
}
