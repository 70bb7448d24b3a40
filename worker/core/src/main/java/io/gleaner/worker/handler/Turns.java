package io.gleaner.worker.handler;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Keeps a Job's rate limit and its pauses for the attempts that cannot start when granted. A turn
 * is the ledger's permission to start one attempt now.
 */
@FunctionalInterface
public interface Turns {
  /** Lets every attempt start at once. */
  Turns UNLIMITED = (delay, stopped) -> true;

  /**
   * Waits until an attempt that has been delayed for this long may start. Returns false if {@code
   * stopped} becomes true first.
   */
  boolean await(Duration delay, BooleanSupplier stopped);

  /**
   * Calls {@link #await} for an attempt that has been delayed since this {@link System#nanoTime}.
   */
  default boolean awaitSince(long waitingSince, BooleanSupplier stopped) {
    return await(Duration.ofNanos(System.nanoTime() - waitingSince), stopped);
  }
}
