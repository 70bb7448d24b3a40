package io.gleaner.coordinator.concurrent;

import java.time.Duration;

/**
 * Lets a loop wait between rounds and learn when it should stop. Tests use implementations that do
 * not really wait. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface StopToken {
  /**
   * Waits for the duration, or not at all if it is zero. Returns false once the work should stop.
   */
  boolean pause(Duration duration);

  default void goOnOrThrow(Duration duration) {
    if (!pause(duration)) {
      throw new StoppedException();
    }
  }
}
