package io.gleaner.coordinator.watch.statistics;

import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * Measures how fast a count has grown recently: over the last 30 seconds, or over its last 20
 * increases if they took longer. It measures from one increase to another, so the rate holds still
 * between the ends of long items. Not thread-safe.
 */
public final class RateMeter {
  private static final long WINDOW_MILLIS = 30_000;
  private static final int MIN_INCREASES = 20;
  private static final long STEP_MILLIS = 250;
  private static final long SHORTEST_MILLIS = 500;

  /** The rate is 0 once nothing has ended for this many times the longest recent gap. */
  private static final int STALLED_AFTER_GAPS = 3;

  /** The growth so far at the first update and at each increase, by time in milliseconds. */
  private final TreeMap<Long, Long> increases = new TreeMap<>();

  private long lastCount;
  private long growth;
  private long grewAt;

  /**
   * Records a count at a time of a monotonic clock. Returns its growth per second, or nothing
   * during the first half second. A count that falls, as after a retry, does not lower the rate.
   */
  public OptionalDouble update(long nowMillis, long count) {
    if (increases.isEmpty()) {
      increases.put(nowMillis, 0L);
      grewAt = nowMillis;
    } else if (count > lastCount) {
      growth += count - lastCount;
      grewAt = nowMillis;
      if (nowMillis - increases.lastKey() >= STEP_MILLIS) {
        increases.put(nowMillis, growth);
      }
    }
    lastCount = count;
    while (increases.size() > MIN_INCREASES && nowMillis - increases.firstKey() > WINDOW_MILLIS) {
      increases.pollFirstEntry();
    }
    Map.Entry<Long, Long> first = increases.firstEntry();
    if (nowMillis - first.getKey() < SHORTEST_MILLIS) {
      return OptionalDouble.empty();
    }
    long gap = longestGap();
    if (nowMillis - grewAt > Math.max(WINDOW_MILLIS, STALLED_AFTER_GAPS * gap)) {
      return OptionalDouble.of(0);
    }
    // The time since the last increase counts only as far as it is longer than usual.
    long millis = Math.max(grewAt, nowMillis - gap) - first.getKey();
    return OptionalDouble.of(
        (growth - first.getValue()) * 1000.0 / Math.max(SHORTEST_MILLIS, millis));
  }

  /** Forgets what has been measured. */
  public void restart() {
    increases.clear();
    growth = 0;
  }

  private long longestGap() {
    long longest = 0;
    long before = increases.firstKey();
    for (long time : increases.keySet()) {
      longest = Math.max(longest, time - before);
      before = time;
    }
    return longest;
  }
}
