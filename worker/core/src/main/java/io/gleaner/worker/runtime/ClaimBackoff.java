package io.gleaner.worker.runtime;

import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides when a worker pauses its claims because the ledger is overloaded. New work is the only
 * load that can wait: heartbeats and commits must arrive within a lease, or their work is repeated.
 * All times are in milliseconds of a monotonic clock.
 */
final class ClaimBackoff {
  /** A reply is slow if it takes this fraction of a lease, or {@link #MAX_SLOW_MILLIS}. */
  private static final int LEASE_DIVISOR = 8;

  private static final long MAX_SLOW_MILLIS = 2_000;

  /** A reply within this fraction of the limit for slow replies ends a pause at once. */
  private static final int FAST_DIVISOR = 4;

  private static final int MAX_LEVEL = 6;
  private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

  private final long slowMillis;

  /** Rises with each slow round trip, and falls with each other one. */
  private int level;

  private long levelChangedAt = Long.MIN_VALUE;
  private long pausedUntil = Long.MIN_VALUE;
  private boolean claimedSincePause;

  ClaimBackoff(long leaseMillis) {
    slowMillis = Math.min(leaseMillis / LEASE_DIVISOR, MAX_SLOW_MILLIS);
  }

  /**
   * Records a reply. Returns the time until which claims are now paused, or empty if that has not
   * changed. There is a claim between any two pauses, so the worker never stops altogether.
   *
   * @param claimed true if the request claimed items
   * @param random a random number from 0 (inclusive) to 1 (exclusive)
   */
  OptionalLong answered(long sentAt, long now, boolean claimed, double random) {
    boolean slow = now - sentAt >= slowMillis;
    boolean fast = now - sentAt < slowMillis / FAST_DIVISOR;
    // Requests that were in flight together count once, so a single stall causes no pause.
    if (sentAt >= levelChangedAt) {
      level = slow ? Math.min(level + 1, MAX_LEVEL) : Math.max(level - 1, 0);
      levelChangedAt = now;
    }
    claimedSincePause |= claimed && sentAt >= pausedUntil;
    if (!slow && now < pausedUntil) {
      pausedUntil = fast ? now : now + (pausedUntil - now) / 2;
    } else if (slow && level > 1 && claimedSincePause) {
      ExponentialBackoff pauses =
          new ExponentialBackoff(Duration.ofMillis(now - sentAt), MAX_PAUSE);
      pausedUntil = now + pauses.after(level, random).toMillis();
      claimedSincePause = false;
    } else {
      return OptionalLong.empty();
    }
    return OptionalLong.of(pausedUntil);
  }
}
