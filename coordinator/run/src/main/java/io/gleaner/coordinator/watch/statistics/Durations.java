package io.gleaner.coordinator.watch.statistics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/** A histogram of how long items took, with 20 buckets for each power of ten. */
public final class Durations {
  /** The lower bounds of the buckets within one power of ten, in hundredths. */
  private static final int[] STEPS = {
    100, 112, 125, 140, 160, 180, 200, 225, 250, 280, 320, 360, 400, 450, 500, 560, 630, 710, 800,
    900
  };

  /** Alternatives to {@link #STEPS} with fewer and fewer buckets, for display. */
  private static final int[][] COARSER_STEPS = {
    {100, 125, 160, 200, 250, 320, 400, 500, 630, 800},
    {100, 160, 250, 400, 630},
    {100, 200, 500},
    {100}
  };

  private static final int MIN_SPANS = 6;
  private static final int MAX_SPANS = 24;

  /** The lower bound of each bucket, in milliseconds. The last bucket has no upper bound. */
  private static final long[] BOUNDS = bounds(STEPS);

  private final long[] counts = new long[BOUNDS.length];
  private long count;
  private long sum;
  private long shortest = Long.MAX_VALUE;
  private long longest;

  void add(long millis) {
    long span = Math.max(0, millis);
    int found = Arrays.binarySearch(BOUNDS, span);
    counts[found >= 0 ? found : -found - 2]++;
    count++;
    sum += span;
    shortest = Math.min(shortest, span);
    longest = Math.max(longest, span);
  }

  Spread spread() {
    return count == 0
        ? new Spread(0, 0, 0, 0, 0, List.of())
        : new Spread(count, sum / count, quantile(0.5), quantile(0.95), longest, fittingSpans());
  }

  /**
   * Returns the duration that this fraction of the items did not exceed, accurate to a few percent.
   */
  private long quantile(double share) {
    double rank = share * count;
    long before = 0;
    for (int i = 0; i < counts.length; i++) {
      if (before + counts[i] >= rank) {
        long from = Math.max(shortest, BOUNDS[i]);
        long to = Math.min(longest, i + 1 < BOUNDS.length ? BOUNDS[i + 1] - 1 : longest);
        return Math.round(from + (to - from) * (rank - before) / counts[i]);
      }
      before += counts[i];
    }
    return longest;
  }

  /**
   * Returns the finest buckets that cover the shortest to the longest duration without being too
   * many.
   */
  private List<Span> fittingSpans() {
    // With few items, many buckets would show only noise.
    double most = Math.min(MAX_SPANS, MIN_SPANS + Math.cbrt((double) count));
    List<Span> spans = spans(BOUNDS);
    for (int i = 0; spans.size() > most && i < COARSER_STEPS.length; i++) {
      spans = spans(bounds(COARSER_STEPS[i]));
    }
    return spans;
  }

  private List<Span> spans(long[] bounds) {
    List<Span> spans = new ArrayList<>();
    int at = 0;
    for (int i = 0; i < bounds.length; i++) {
      long to = i + 1 < bounds.length ? bounds[i + 1] : Long.MAX_VALUE;
      long inside = 0;
      for (; at < BOUNDS.length && BOUNDS[at] < to; at++) {
        inside += counts[at];
      }
      if (to > shortest && bounds[i] <= longest) {
        spans.add(new Span(bounds[i], to, inside));
      }
    }
    return spans;
  }

  /**
   * Returns the bucket bounds in milliseconds: 0, and then each step in each power of ten, up to 28
   * years.
   */
  private static long[] bounds(int[] steps) {
    return LongStream.concat(
            LongStream.of(0),
            LongStream.iterate(1, power -> power <= 100_000_000_000L, power -> 10 * power)
                .flatMap(power -> Arrays.stream(steps).mapToLong(step -> step * power / 100)))
        .distinct()
        .toArray();
  }

  /**
   * Statistics of how long items took, including failed ones. All times are in milliseconds.
   *
   * @param count the number of items; if it is 0, the other values are meaningless
   * @param median the median, accurate to a few percent
   * @param p95 the 95th percentile, accurate to a few percent
   * @param spans the histogram's buckets, from the shortest to the longest duration
   */
  public record Spread(
      long count, long mean, long median, long p95, long longest, List<Span> spans) {}

  /**
   * A bucket: {@code count} items took at least {@code from} and less than {@code to} milliseconds.
   */
  public record Span(long from, long to, long count) {}
}
