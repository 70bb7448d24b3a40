package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.spi.CarriedError;
import io.gleaner.jvm.DaemonThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Work on a thread of its own, whose end and whose error other threads can wait for. */
final class Task {
  private final FutureTask<Boolean> outcome;
  private final Thread thread;

  private Task(String name, Runnable work) {
    outcome = new FutureTask<>(work, true);
    thread = DaemonThreads.named(name).newThread(outcome);
  }

  static Task start(String name, Runnable work) {
    Task task = new Task(name, work);
    task.thread.start();
    return task;
  }

  boolean isDone() {
    return outcome.isDone();
  }

  /**
   * Returns whether the work has ended within the timeout, or throws a {@link CarriedError} with
   * its error.
   */
  @SuppressWarnings("UnusedException") // Only the wrapper is dropped.
  boolean await(Duration timeout) throws InterruptedException {
    try {
      return outcome.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new CarriedError(Objects.requireNonNull(e.getCause()));
    }
  }

  /**
   * Returns whether the thread has ended within the timeout, however it did. It defers interrupts.
   */
  boolean join(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean interrupted = false;
    while (thread.isAlive() && deadline - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }

  void interrupt() {
    thread.interrupt();
  }
}
