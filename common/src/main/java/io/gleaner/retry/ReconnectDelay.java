package io.gleaner.retry;

import java.time.Duration;

/**
 * Delays that double from {@code first} up to {@code most}, each shortened by up to a half at
 * random, so that a fleet that lost its server at one moment does not come back at one moment.
 */
public record ReconnectDelay(Duration first, Duration most) {
  /** The delay after so many failures in a row; {@code chance} is from 0 to 1, exclusive. */
  public Duration after(int failures, double chance) {
    long doubled = first.toMillis() << Math.min(Math.max(failures, 1) - 1, 30);
    long whole = Math.min(doubled, most.toMillis());
    return Duration.ofMillis(whole - (long) (chance * (whole / 2 + 1)));
  }
}
