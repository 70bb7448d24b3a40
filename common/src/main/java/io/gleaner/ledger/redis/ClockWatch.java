package io.gleaner.ledger.redis;

import java.util.concurrent.TimeUnit;

/** Notices by our own monotonic clock that Redis' clock was set. Safe for several threads. */
final class ClockWatch {
  private static final long TOLERATED_MILLIS = 5_000;

  // By how many milliseconds Redis' clock was ahead of ours at the last answer.
  private long atLeast = Long.MIN_VALUE / 2;
  private long atMost = Long.MAX_VALUE / 2;

  /**
   * By how many milliseconds Redis' clock was set since the answer before: negative if back, 0 if
   * it was not. It was read at some time between question and answer, by {@link System#nanoTime}:
   * so a slow answer is never taken for a clock that was set.
   */
  synchronized long set(long redisMicros, long askedAt, long answeredAt) {
    long redis = TimeUnit.MICROSECONDS.toMillis(redisMicros);
    long least = redis - TimeUnit.NANOSECONDS.toMillis(answeredAt);
    long most = redis - TimeUnit.NANOSECONDS.toMillis(askedAt);
    long by = least > atMost ? least - atMost : Math.min(0, most - atLeast);
    atLeast = least;
    atMost = most;
    return Math.abs(by) >= TOLERATED_MILLIS ? by : 0;
  }
}
