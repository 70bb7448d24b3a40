package io.gleaner.coordinator.concurrent;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Lets one thread sleep until others have work for it. A signal that arrives while the thread is
 * busy ends its next wait, and several such signals count as one.
 */
public final class Wakeup {
  private final BlockingQueue<Boolean> pending = new ArrayBlockingQueue<>(1);

  /** Ends the current wait, or else the next one. */
  public void signal() {
    pending.offer(true);
  }

  /**
   * Waits for a signal or the timeout. Throws {@link StoppedException} if the calling thread is
   * interrupted.
   */
  public void await(Duration timeout) {
    try {
      pending.poll(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoppedException();
    }
  }
}
