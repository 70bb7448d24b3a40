package io.gleaner.worker.runtime;

import java.util.OptionalLong;

/**
 * Decides how far away the ledger is. Only the shortest round trip counts, because load on either
 * side makes some replies slow, while distance delays them all.
 */
final class DistanceMeter {
  private static final long FAR_MILLIS = 10;

  /** The first replies are slow everywhere, because the JVM is still loading classes. */
  private static final int MIN_REPLIES = 3;

  private long replies;
  private long shortest = Long.MAX_VALUE;
  private long reported;

  /**
   * Records a reply. Returns the round trip, which is 0 for a near ledger, or empty if that has not
   * changed.
   */
  OptionalLong answeredAfter(long millis) {
    shortest = Math.min(shortest, millis);
    long before = reported;
    reported = ++replies >= MIN_REPLIES && shortest >= FAR_MILLIS ? shortest : 0;
    return reported == before ? OptionalLong.empty() : OptionalLong.of(reported);
  }
}
