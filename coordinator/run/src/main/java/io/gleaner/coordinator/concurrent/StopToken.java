package io.gleaner.coordinator.concurrent;

import java.time.Duration;

/** How a loop waits: for real in a program, by hand in a test. Safe for several threads. */
@FunctionalInterface
public interface StopToken {
  /** Waits for so long, with zero not at all; false once the work is to stop. */
  boolean pause(Duration duration);

  default void goOnOrThrow(Duration duration) {
    if (!pause(duration)) {
      throw new StoppedException();
    }
  }
}
