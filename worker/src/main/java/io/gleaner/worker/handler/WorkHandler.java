package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;

/**
 * Processes items inside the worker's process. Implement this interface and list the class in
 * {@code META-INF/services/io.gleaner.worker.handler.WorkHandler}, so that {@link
 * java.util.ServiceLoader} finds it on the handler class path. Implementations must be thread-safe,
 * because all of a worker's slots call the same instance.
 *
 * <p>The thread is interrupted when the item must stop: its lease is lost, it has timed out or been
 * cancelled, or the worker is stopping. A result that is returned after that is discarded. If the
 * handler ignores the interrupt, the whole worker process is halted, because a handler must not
 * outlive its lease.
 */
public interface WorkHandler {
  /**
   * Processes one item.
   *
   * @return the item's result, which may be empty but not null
   * @throws PermanentFailure to fail the item without a retry
   * @throws Exception to fail this attempt; the item is retried if it has attempts left
   */
  Bytes handle(WorkContext context, Bytes item) throws Exception;

  /**
   * Returns the name that selects this handler when the class path contains several. The default is
   * the fully qualified class name.
   */
  default String name() {
    return getClass().getName();
  }
}
