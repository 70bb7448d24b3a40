package io.gleaner.worker.handler.output;

import java.io.InterruptedIOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Bounds the heap that a worker spends on output, however many slots it has. Running attempts share
 * one budget, beyond which they write to disk. Results that wait for their commit share another,
 * beyond which further results wait outside the heap. Thread-safe.
 */
public final class ResultMemory {
  /** Output of up to this size is not counted, so that short items pay nothing. */
  static final int FREE_BYTES = 32 << 10;

  private static final long BUDGET_BYTES = 48L << 20;
  private static final long STOP_CHECK_MILLIS = 50;

  private final long budget;
  private final AtomicLong buffered = new AtomicLong();
  private volatile boolean everAdmitted;
  private long uncommitted;

  /** Creates the budgets of one worker. */
  public ResultMemory() {
    this(BUDGET_BYTES);
  }

  ResultMemory(long budget) {
    this.budget = budget;
  }

  /** Takes memory for the output of a running attempt, or returns false if there is too little. */
  boolean tryBuffer(long bytes) {
    if (buffered.addAndGet(bytes) <= budget) {
      return true;
    }
    release(bytes);
    return false;
  }

  /** Returns memory that {@link #tryBuffer} has given. */
  void release(long bytes) {
    buffered.addAndGet(-bytes);
  }

  /** Waits until a result of this size may join those that wait for their commit. */
  void admit(long bytes, BooleanSupplier stopped) throws InterruptedIOException {
    if (bytes <= FREE_BYTES) {
      return;
    }
    synchronized (this) {
      everAdmitted = true;
      while (uncommitted >= budget) {
        if (stopped.getAsBoolean()) {
          throw new InterruptedIOException("stopped");
        }
        try {
          wait(STOP_CHECK_MILLIS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted");
        }
      }
      uncommitted += bytes;
    }
  }

  /**
   * Replaces the count of uncommitted bytes with the worker's own figure. The worker calls this
   * after each step, so no path by which an outcome is dropped can leak a part of the budget.
   */
  public void recount(LongSupplier uncommittedBytes) {
    if (everAdmitted) {
      long bytes = uncommittedBytes.getAsLong();
      synchronized (this) {
        uncommitted = bytes;
        if (bytes < budget) {
          notifyAll();
        }
      }
    }
  }
}
