package io.gleaner.jvm;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task until it returns, and starts it again a second after it has thrown anything, even an
 * {@link OutOfMemoryError}. It is for a library's lasting threads, whose program may live on.
 */
public final class RestartedTask implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartedTask.class);
  private static final long PAUSE_NANOS = 1_000_000_000;

  private final Runnable task;
  private volatile @Nullable Throwable failure;
  private String lastLogged = "";

  /** Wraps a task, which must cope with whatever a run that has failed leaves behind. */
  public RestartedTask(Runnable task) {
    this.task = task;
  }

  /** Returns the error after which the task waits for its restart, or null. */
  public @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public void run() {
    while (true) {
      // Only the catch block must work with a full heap.
      try {
        Throwable error = failure;
        if (error != null) {
          LockSupport.parkNanos(PAUSE_NANOS);
          log(error);
          failure = null;
        }
        task.run();
        return;
      } catch (Throwable e) {
        failure = e;
      }
    }
  }

  private void log(Throwable error) {
    String text = error.toString();
    if (!text.equals(lastLogged)) {
      lastLogged = text;
      LOG.error(
          "The thread {} has failed, and starts again.", Thread.currentThread().getName(), error);
    }
  }
}
