package io.gleaner.worker.resources;

import io.gleaner.worker.resources.RangeLocks.Range;
import java.util.ArrayList;
import java.util.List;

/**
 * One item's part of one resource. The resource is a row of units in a region of the {@link
 * RangeLocks}. The item's units need not be adjacent, so the gaps that other items leave are never
 * wasted. Not thread-safe.
 */
final class Portion {
  /**
   * Limits the search among the locks of other processes, which can only be found by trying. A gap
   * between those may be overlooked if it is smaller than the resource divided by this number.
   */
  private static final int SEARCH_STEPS = 512;

  private final RangeLocks locks;
  private final long region;
  private final long unitBytes;
  private final long units;
  private final long wanted;
  private final List<Long> offsets = new ArrayList<>();
  private long missing;

  /**
   * Creates a portion that has taken nothing yet.
   *
   * @param unitBytes the length of the range that stands for one unit
   * @param units how many units the resource has
   * @param wanted how many units the item needs; it gets at most all of them
   */
  Portion(RangeLocks locks, String resource, long unitBytes, long units, long wanted) {
    this.locks = locks;
    this.region = RangeLocks.region(resource);
    this.unitBytes = unitBytes;
    this.units = units;
    this.wanted = Math.min(wanted, units);
    this.missing = this.wanted;
  }

  /** Takes free units that are still missing, and returns true once none is. */
  boolean fill() {
    for (Range gap : gaps()) {
      take((gap.from() - region) / unitBytes, (gap.to() - region) / unitBytes);
    }
    return isFull();
  }

  boolean isFull() {
    return missing == 0;
  }

  /** Returns how many units of the resource the items of this process have left. */
  long unitsLeft() {
    return gaps().stream().mapToLong(Range::length).sum() / unitBytes;
  }

  private List<Range> gaps() {
    return locks.gaps(region, units * unitBytes);
  }

  private void take(long from, long to) {
    long count = Math.min(missing, to - from);
    if (count == 0) {
      return;
    }
    if (locks.tryLock(offset(from), count * unitBytes)) {
      offsets.add(offset(from));
      missing -= count;
    } else if (to - from > 1 && mayHaveGap(from, to)) {
      long middle = (from + to) / 2;
      take(from, middle);
      take(middle, to);
    }
  }

  private boolean mayHaveGap(long from, long to) {
    return to - from > units / SEARCH_STEPS
        || locks.isFree(offset(from))
        || locks.isFree(offset(to - 1));
  }

  private long offset(long unit) {
    return region + unit * unitBytes;
  }

  /** Gives all units back. */
  void release() {
    offsets.forEach(locks::unlock);
    offsets.clear();
    missing = wanted;
  }
}
