package io.gleaner.retry;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Delays that double from {@code first} up to {@code most}, each shortened by up to a half at
 * random, so that a fleet that lost its server at one moment does not come back at one moment.
 */
public record ReconnectDelay(Duration first, Duration most) {
  /** The delay after so many failures in a row. */
  public Duration after(int failures) {
    long doubled = first.toMillis() << Math.min(Math.max(failures, 1) - 1, 30);
    long whole = Math.min(doubled, most.toMillis());
    return Duration.ofMillis(whole - ThreadLocalRandom.current().nextLong(whole / 2 + 1));
  }
}
