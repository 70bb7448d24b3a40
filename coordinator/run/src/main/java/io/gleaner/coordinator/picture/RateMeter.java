package io.gleaner.coordinator.picture;

import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;

/** Measures how fast a count has grown over the last 30 seconds. Not thread-safe. */
public final class RateMeter {
  private static final long WINDOW_MILLIS = 30_000;
  private static final long STEP_MILLIS = 250;
  private static final long SHORTEST_MILLIS = 500;

  /** The recorded counts, by their time in milliseconds. */
  private final TreeMap<Long, Long> counts = new TreeMap<>();

  /**
   * Records a count at a time of a monotonic clock. Returns its growth per second, or nothing
   * during the first half second.
   */
  public OptionalDouble update(long nowMillis, long count) {
    while (counts.size() > 1 && nowMillis - counts.firstKey() > WINDOW_MILLIS) {
      counts.pollFirstEntry();
    }
    if (counts.isEmpty() || nowMillis - counts.lastKey() >= STEP_MILLIS) {
      counts.put(nowMillis, count);
    }
    Map.Entry<Long, Long> first = counts.firstEntry();
    long millis = nowMillis - first.getKey();
    if (millis < SHORTEST_MILLIS) {
      return OptionalDouble.empty();
    }
    // A retry lowers the count, but the rate must not be negative.
    return OptionalDouble.of(Math.max(0, count - first.getValue()) * 1000.0 / millis);
  }
}
