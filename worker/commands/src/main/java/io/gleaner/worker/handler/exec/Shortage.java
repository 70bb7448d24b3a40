package io.gleaner.worker.handler.exec;

import io.gleaner.worker.handler.posix.SpawnException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Waits when the system has no descriptors, processes or memory left to start a program. That is
 * not the item's fault, so it costs the item no attempt. Safe for use by several threads.
 */
final class Shortage {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final AtomicBoolean warned = new AtomicBoolean();

  /** Starts a program. */
  interface Start<T> {
    T run() throws SpawnException;
  }

  /**
   * Retries {@code start} until it succeeds, fails for a reason other than a resource shortage, or
   * the attempt is stopped.
   */
  <T> T retry(ProcessAttempt attempt, Consumer<String> warning, Start<T> start)
      throws SpawnException {
    while (true) {
      try {
        return start.run();
      } catch (SpawnException e) {
        if (!e.isShortage() || attempt.stopRequested()) {
          throw e;
        }
        if (!warned.getAndSet(true)) {
          warning.accept(
              "the system cannot start another command now (%s). Waiting until it can; see ulimit -n and ulimit -u."
                  .formatted(e.getMessage()));
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
