package io.gleaner.queue;

import java.util.function.Consumer;

/**
 * Receives items from a Job's queue through lanes. A lane is one consumer, with a fixed prefetch
 * limit (its credit) and a consumer tag that is never reused.
 *
 * <p>All methods except {@link #close} return at once, and the results are reported to the
 * listener. Only one thread may call them at a time, and the calls take effect in order. A call for
 * a lane that has ended, or for a delivery that is already settled, does nothing.
 *
 * <p>On {@link QueueEvent.Down}, the caller must close every lane that it has opened and not
 * closed. Otherwise a pending {@link Lanes#open} could open its lane on the next connection without
 * the caller knowing.
 */
public interface ItemConsumer extends AutoCloseable {
  /**
   * Starts connecting, and reconnects automatically until closed. The listener receives {@link
   * QueueEvent.Up} for each connection. Call this only once.
   */
  void start(Consumer<QueueEvent> listener);

  /**
   * Schedules an operation on the lanes of the current connection. The operation is dropped if
   * there is no connection.
   */
  void withLanes(Consumer<Lanes> call);

  /**
   * Returns a sentence that says why the consumer cannot receive or publish items now, or an empty
   * text if it can. Any thread may call this.
   */
  default String error() {
    return "";
  }

  /**
   * Closes all lanes and the connection after the pending calls have run, and waits a limited time
   * for that. The listener receives no further events. Do not call this from the listener.
   */
  @Override
  void close();
}
