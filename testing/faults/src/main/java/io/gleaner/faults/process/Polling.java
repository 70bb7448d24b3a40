package io.gleaner.faults.process;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for conditions in other processes, which can only be polled. */
public final class Polling {
  private static final long STEP_MILLIS = 20;

  private Polling() {}

  /** Waits for a condition. Returns false if the time runs out or the thread is interrupted. */
  public static boolean until(Duration patience, BooleanSupplier condition) {
    long deadline = System.nanoTime() + patience.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0 || !pause(STEP_MILLIS)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Waits for a condition, and throws if the time runs out.
   *
   * @param what describes the condition in the error message
   */
  public static void require(Duration patience, String what, BooleanSupplier condition) {
    if (!until(patience, condition)) {
      throw new IllegalStateException(
          "waited %d s in vain for this: %s".formatted(patience.toSeconds(), what));
    }
  }

  /** Sleeps, and returns false if the thread was interrupted. */
  public static boolean pause(long millis) {
    try {
      Thread.sleep(millis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
