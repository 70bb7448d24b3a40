package io.gleaner.worker.handler.java;

import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Admits a limited number of log entries in each period, and reports the number of the others at
 * its end. A period begins with its first entry. This class is thread-safe.
 */
final class LogLimit {
  private final int max;
  private final Executor afterPeriod;
  private final LongConsumer leftOut;
  private long entries;

  /**
   * Creates a limit.
   *
   * @param afterPeriod runs a task one period later
   * @param leftOut receives the number of entries that a period has refused, unless it is 0
   */
  LogLimit(int max, Executor afterPeriod, LongConsumer leftOut) {
    this.max = max;
    this.afterPeriod = afterPeriod;
    this.leftOut = leftOut;
  }

  /** Counts an entry, and returns whether it may be logged. */
  synchronized boolean admit() {
    if (entries++ == 0) {
      afterPeriod.execute(this::endPeriod);
    }
    return entries <= max;
  }

  private void endPeriod() {
    long refused;
    synchronized (this) {
      refused = entries - max;
      entries = 0;
    }
    if (refused > 0) {
      leftOut.accept(refused);
    }
  }
}
