package io.gleaner.worker.scratch;

import java.util.List;
import java.util.function.Supplier;

/** Limits looking for left files between attempts to 2 % of one thread's time. Thread-safe. */
final class LookBudget {
  private static final int PAUSE_FACTOR = 50;

  private long nextAt = System.nanoTime();
  private boolean looking;

  /** Returns what a look finds, or nothing if it is too early for another. */
  <T> List<T> look(Supplier<List<T>> look) {
    long began = System.nanoTime();
    synchronized (this) {
      if (looking || began - nextAt < 0) {
        return List.of();
      }
      looking = true;
    }
    try {
      return look.get();
    } finally {
      synchronized (this) {
        looking = false;
        nextAt = began + (System.nanoTime() - began) * PAUSE_FACTOR;
      }
    }
  }
}
