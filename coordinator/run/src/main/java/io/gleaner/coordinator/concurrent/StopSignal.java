package io.gleaner.coordinator.concurrent;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The pacing of a program: waits on the clock, and stops when asked to, for good. */
public final class StopSignal implements StopToken {
  private final CountDownLatch requested = new CountDownLatch(1);
  private final long began = System.nanoTime();
  private final long longestNanos;

  /** Comes only when it is requested. */
  public StopSignal() {
    longestNanos = Long.MAX_VALUE;
  }

  /** Comes by itself after so long. */
  public StopSignal(Duration longest) {
    longestNanos = TimeUnit.NANOSECONDS.convert(longest);
  }

  /** Ends every pause, now and later. */
  public void request() {
    requested.countDown();
  }

  /** Whether it was asked to stop. */
  public boolean requested() {
    return requested.getCount() == 0 || left() <= 0;
  }

  @Override
  public boolean pause(Duration duration) {
    try {
      long nanos = duration.isZero() ? 0 : Math.min(duration.toNanos(), left());
      return (nanos == 0 || !requested.await(nanos, TimeUnit.NANOSECONDS)) && !requested();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private long left() {
    return longestNanos - (System.nanoTime() - began);
  }
}
