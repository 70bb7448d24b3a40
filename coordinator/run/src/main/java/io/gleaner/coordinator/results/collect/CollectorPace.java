package io.gleaner.coordinator.results.collect;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides how long a {@link Collector} waits between two rounds.
 *
 * @param backlog gives the approximate number of items whose results are still to come
 * @param sealed tells whether the Job has all its items, so that none can depend on a result
 * @param firstPoll how long to wait for a notification after a round that found results
 */
public record CollectorPace(LongSupplier backlog, BooleanSupplier sealed, Duration firstPoll) {
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /**
   * This is less than an item with its own lease costs, so a pause ends before the backlog does.
   */
  private static final Duration PAUSE_PER_ITEM = Duration.ofNanos(50_000);

  private static final Duration MAX_PAUSE_WHEN_SEALED = Duration.ofMillis(250);
  private static final Duration PAUSE_PER_ITEM_WHEN_SEALED = Duration.ofMillis(1);

  /** A round that logs this much is worth its fixed cost. */
  private static final long LARGE_ROUND_BYTES = 2L << 20;

  private static final int MAX_POLL_FACTOR = 10;

  /** Creates a pace that polls between one and ten times a second if no notification arrives. */
  public CollectorPace(LongSupplier backlog, BooleanSupplier sealed) {
    this(backlog, sealed, Duration.ofMillis(100));
  }

  /**
   * Returns how long to let results accumulate after a round that logged this many bytes. A round
   * costs three requests and a disk sync however few results it finds. Until the Job is sealed, the
   * pause is short, because the next items may depend on these results.
   */
  Duration pauseAfter(long bytes) {
    long items = bytes < LARGE_ROUND_BYTES ? Math.max(0, backlog.getAsLong()) : 0;
    boolean isSealed = sealed.getAsBoolean();
    Duration each = isSealed ? PAUSE_PER_ITEM_WHEN_SEALED : PAUSE_PER_ITEM;
    Duration max = isSealed ? MAX_PAUSE_WHEN_SEALED : MAX_PAUSE;
    return Duration.ofNanos(Math.min(items * each.toNanos(), max.toNanos()));
  }

  /** Returns how long to wait for a notification after this many empty rounds in a row. */
  Duration pollAfter(long emptyRounds) {
    return firstPoll.multipliedBy(Math.min(1 + emptyRounds, MAX_POLL_FACTOR));
  }
}
