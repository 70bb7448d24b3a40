package io.gleaner.coordinator.concurrent;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A {@link StopToken} that waits in real time. Once a stop has been requested, it stays requested.
 */
public final class StopSignal implements StopToken {
  private final CountDownLatch requested = new CountDownLatch(1);
  private final long startNanos = System.nanoTime();
  private final long timeoutNanos;

  /** Creates a signal that fires only when {@link #request} is called. */
  public StopSignal() {
    timeoutNanos = Long.MAX_VALUE;
  }

  /** Creates a signal that also fires by itself after a timeout. */
  public StopSignal(Duration timeout) {
    timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
  }

  /** Requests the stop, which ends all current and future pauses at once. */
  public void request() {
    requested.countDown();
  }

  /** Returns whether a stop was requested or the timeout has passed. */
  public boolean requested() {
    return requested.getCount() == 0 || (timeoutNanos != Long.MAX_VALUE && remainingNanos() <= 0);
  }

  @Override
  public boolean pause(Duration duration) {
    try {
      long nanos = duration.isZero() ? 0 : Math.min(duration.toNanos(), remainingNanos());
      return (nanos == 0 || !requested.await(nanos, TimeUnit.NANOSECONDS)) && !requested();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private long remainingNanos() {
    return timeoutNanos - (System.nanoTime() - startNanos);
  }
}
