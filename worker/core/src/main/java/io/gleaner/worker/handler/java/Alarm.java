package io.gleaner.worker.handler.java;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a task after a delay that leaves out the time for which the worker was paused. */
final class Alarm implements AutoCloseable {
  private final ScheduledExecutorService timer;
  private final LongSupplier pausedNanos;
  private final Runnable task;
  private final long dueAt;
  private @Nullable Future<?> next;
  private boolean closed;

  private Alarm(
      ScheduledExecutorService timer, LongSupplier pausedNanos, Duration delay, Runnable task) {
    this.timer = timer;
    this.pausedNanos = pausedNanos;
    this.task = task;
    this.dueAt = System.nanoTime() - pausedNanos.getAsLong() + delay.toNanos();
  }

  /** Sets an alarm, or returns null if there is no delay. */
  static @Nullable Alarm set(
      ScheduledExecutorService timer,
      LongSupplier pausedNanos,
      @Nullable Duration delay,
      Runnable task) {
    if (delay == null) {
      return null;
    }
    Alarm alarm = new Alarm(timer, pausedNanos, delay, task);
    alarm.checkIn(delay.toNanos());
    return alarm;
  }

  private synchronized void checkIn(long nanos) {
    if (!closed) {
      next = timer.schedule(this::check, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void check() {
    long left = dueAt - (System.nanoTime() - pausedNanos.getAsLong());
    if (left > 0) {
      checkIn(left);
    } else {
      task.run();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (next != null) {
      next.cancel(false);
    }
  }
}
