package io.gleaner.faults.cli;

import java.util.concurrent.CountDownLatch;

/**
 * Handles a signal to the harness: asks the soak to stop, and waits until it has cleaned up. The
 * main thread is not interrupted, because it must wait for processes while it cleans up.
 */
final class SoakStop {
  private final CountDownLatch over = new CountDownLatch(1);
  private volatile boolean asked;

  /** Returns the thread to register as a shutdown hook. */
  Thread hook() {
    return new Thread(
        () -> {
          asked = true;
          try {
            over.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        },
        "clean up");
  }

  /** Returns true if the soak has been asked to stop. */
  boolean asked() {
    return asked;
  }

  /** Reports that the cleanup is finished, which lets the JVM exit. */
  void over() {
    over.countDown();
  }
}
