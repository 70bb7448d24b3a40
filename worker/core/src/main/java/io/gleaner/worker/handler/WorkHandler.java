package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Processes items inside the worker's process. Name the class with {@code --handler}, list it in
 * {@code META-INF/services/io.gleaner.worker.handler.WorkHandler}, or pass an instance to the Java
 * API. Implementations must be thread-safe, because all of a worker's slots call the same instance.
 * If Gleaner has created a handler that is {@link AutoCloseable}, it closes it after its last item.
 *
 * <p>The thread is interrupted when the item must stop: its lease is lost, it has timed out or been
 * cancelled, or the worker is stopping. A result that is returned after that is discarded. If the
 * handler ignores the interrupt, a worker with its own process is halted, because a handler must
 * not outlive its lease. A worker in the caller's JVM keeps the lease instead.
 */
public interface WorkHandler {
  /**
   * Processes one item.
   *
   * @return the item's result. It may be null only in a submitted Job, which keeps no results
   * @throws PermanentFailure to fail the item without a retry
   * @throws AttemptFailure to fail this attempt with an exit code
   * @throws Exception to fail this attempt; the item is retried if it has attempts left
   */
  @Nullable Bytes handle(WorkContext context, Bytes item) throws Exception;

  /**
   * Returns the name that selects this handler when the class path contains several. The default is
   * the fully qualified class name.
   */
  default String name() {
    return getClass().getName();
  }
}
