package io.gleaner.coordinator.results.collect;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides how long a {@link Collector} waits between two rounds.
 *
 * @param backlog gives the approximate number of items whose results are still to come
 * @param firstPoll how long to wait for a notification after a round that found results
 */
public record CollectorPace(LongSupplier backlog, Duration firstPoll) {
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /**
   * This is less than an item with its own lease costs, so a pause ends before the backlog does.
   */
  private static final Duration PAUSE_PER_ITEM = Duration.ofNanos(50_000);

  /** A round that logs this much is worth its fixed cost. */
  private static final long LARGE_ROUND_BYTES = 2L << 20;

  private static final int MAX_POLL_FACTOR = 10;

  /** Creates a pace that polls between one and ten times a second if no notification arrives. */
  public CollectorPace(LongSupplier backlog) {
    this(backlog, Duration.ofMillis(100));
  }

  /**
   * Returns how long to let results accumulate after a round that logged this many bytes. A round
   * costs three requests and a disk sync however few results it finds. With a small backlog the
   * pause is short, because the next items may depend on these results.
   */
  Duration pauseAfter(long bytes) {
    long items = bytes < LARGE_ROUND_BYTES ? Math.max(0, backlog.getAsLong()) : 0;
    return Duration.ofNanos(Math.min(items * PAUSE_PER_ITEM.toNanos(), MAX_PAUSE.toNanos()));
  }

  /** Returns how long to wait for a notification after this many empty rounds in a row. */
  Duration pollAfter(long emptyRounds) {
    return firstPoll.multipliedBy(Math.min(1 + emptyRounds, MAX_POLL_FACTOR));
  }
}
