package io.gleaner.config;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Retries connections at program startup, for servers that were started at the same time and are
 * not ready yet. Only transient errors are retried.
 */
public final class ServerWait {
  private final long deadlineNanos;
  private final Duration retryInterval;
  private final Consumer<String> notices;
  private boolean notified;

  /**
   * Creates a wait whose time limit starts now and is shared by all calls of {@link #connect}.
   * {@code notices} receives one message when the first retry happens.
   */
  public ServerWait(Duration limit, Consumer<String> notices) {
    this(limit, Duration.ofSeconds(1), notices);
  }

  ServerWait(Duration limit, Duration retryInterval, Consumer<String> notices) {
    this.deadlineNanos = System.nanoTime() + limit.toNanos();
    this.retryInterval = retryInterval;
    this.notices = notices;
  }

  /**
   * Calls {@code connection} until it succeeds, and returns its result. Rethrows the last error if
   * it is not transient, the time limit has passed or the thread is interrupted.
   */
  public <T> T connect(Supplier<T> connection) {
    while (true) {
      try {
        return connection.get();
      } catch (GleanerException e) {
        if (e.kind() != ErrorKind.TRANSIENT || deadlineNanos - System.nanoTime() <= 0) {
          throw e;
        }
        LockSupport.parkNanos(retryInterval.toNanos());
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        if (!notified) {
          notified = true;
          String problem = String.valueOf(e.getMessage());
          notices.accept(problem + (problem.endsWith(".") ? "" : ".") + " Waiting for it.");
        }
      }
    }
  }
}
