package io.gleaner.worker.handler.exec;

import io.gleaner.worker.handler.posix.Child;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A timer that reports when to signal a process: SIGTERM at the timeout, and SIGKILL one grace
 * period later. Not thread-safe.
 */
final class ItemTimeout {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final long startedAt;
  private final long graceNanos;
  private long dueAfterNanos;
  private int next;

  /** Starts the timer now. If {@code timeout} is null, no signal is ever due. */
  ItemTimeout(@Nullable Duration timeout, Duration grace) {
    // Most items have no timeout, and reading the clock is a noticeable part of a short one.
    startedAt = timeout == null ? 0 : System.nanoTime();
    graceNanos = grace.toNanos();
    dueAfterNanos = timeout == null ? 0 : timeout.toNanos();
    next = timeout == null ? 0 : Child.TERM;
  }

  /**
   * Returns the milliseconds until the next signal is due, rounded up, or -1 if no more signals
   * will be due.
   */
  int millisLeft() {
    if (next == 0) {
      return -1;
    }
    long left = Math.max(0, dueAfterNanos - (System.nanoTime() - startedAt));
    return (int) Math.min((left + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI, Integer.MAX_VALUE);
  }

  /** Gives the process more time, because Gleaner itself has held it up. */
  void postpone(Duration time) {
    dueAfterNanos += time.toNanos();
  }

  /** Returns the signal that is due now, or 0 if none is. Each signal is returned only once. */
  int dueSignal() {
    if (next == 0 || System.nanoTime() - startedAt < dueAfterNanos) {
      return 0;
    }
    int due = next;
    next = due == Child.TERM ? Child.KILL : 0;
    dueAfterNanos = System.nanoTime() - startedAt + graceNanos;
    return due;
  }
}
