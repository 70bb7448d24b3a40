package io.gleaner.worker.handler.exec;

import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.Child;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A timer that reports when to signal a process: SIGTERM at the timeout, and SIGKILL one grace
 * period later. The timer of an attempt also tells the attempt when its time is running out. Not
 * thread-safe.
 */
final class ItemTimeout {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LongSupplier clock;
  private final long startedAt;
  private final long graceNanos;
  private long dueAfterNanos;
  private int next;

  /** The attempt that has yet to be told, {@link #leadNanos} before the timeout. */
  private @Nullable ProcessAttempt toWarn;

  private long leadNanos;

  /**
   * Starts the timer now. If {@code timeout} is null, no signal is ever due.
   *
   * @param clock returns the time in nanoseconds
   */
  ItemTimeout(@Nullable Duration timeout, Duration grace, LongSupplier clock) {
    this.clock = clock;
    // Most items have no timeout, and reading the clock is a noticeable part of a short one.
    startedAt = timeout == null ? 0 : clock.getAsLong();
    graceNanos = grace.toNanos();
    dueAfterNanos = timeout == null ? 0 : timeout.toNanos();
    next = timeout == null ? 0 : Child.TERM;
  }

  /** Starts the timer for an attempt's --item-timeout. */
  ItemTimeout(ProcessAttempt attempt, ExecSettings settings, LongSupplier clock) {
    this(settings.timeout(), settings.grace(), clock);
    toWarn = attempt;
    leadNanos = settings.warning() == null ? 0 : settings.warning().lead().toNanos();
  }

  /**
   * Returns the milliseconds until {@link #dueSignal} must be called, rounded up, or -1 if no more
   * signals will be due.
   */
  int millisLeft() {
    return millisUntil(toWarn == null ? dueAfterNanos : dueAfterNanos - leadNanos);
  }

  /** Returns the time until the timeout, which is negative if there is none. */
  Duration timeLeft() {
    return Duration.ofMillis(millisUntil(dueAfterNanos));
  }

  private int millisUntil(long elapsedNanos) {
    if (next == 0) {
      return -1;
    }
    long left = Math.max(0, elapsedNanos - (clock.getAsLong() - startedAt));
    return (int) Math.min((left + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI, Integer.MAX_VALUE);
  }

  /** Gives the process more time, because Gleaner itself has held it up. */
  void postpone(Duration time) {
    dueAfterNanos += time.toNanos();
  }

  /**
   * Warns the attempt if that is due, and returns the signal that is due now, or 0 if none is. Each
   * signal is returned only once.
   */
  int dueSignal() {
    if (next == 0) {
      return 0;
    }
    long elapsed = clock.getAsLong() - startedAt;
    if (toWarn != null && elapsed >= dueAfterNanos - leadNanos) {
      toWarn.runOutOfTime();
      toWarn = null;
    }
    if (elapsed < dueAfterNanos) {
      return 0;
    }
    int due = next;
    next = due == Child.TERM ? Child.KILL : 0;
    dueAfterNanos = elapsed + graceNanos;
    return due;
  }
}
