package io.gleaner.coordinator.concurrent;

import java.time.Instant;
import java.time.InstantSource;

/** Creates clocks that do not jump when the system's time is set. */
public final class SteadyClock {
  private SteadyClock() {}

  /** Returns a clock that begins at the current time, and then follows the monotonic one. */
  public static InstantSource start() {
    Instant began = Instant.now();
    long nanos = System.nanoTime();
    return () -> began.plusNanos(System.nanoTime() - nanos);
  }
}
