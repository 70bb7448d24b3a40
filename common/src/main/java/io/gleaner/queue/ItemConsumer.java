package io.gleaner.queue;

import java.util.function.Consumer;

/**
 * Takes items from a Job's queue. Each lane is a consumer on a channel of its own, with a fixed
 * credit (basic.qos before basic.consume) and a consumer tag that is never used again. All methods
 * but the last return at once and may be called from one thread at a time; what happens is told to
 * the listener. A call about a lane that is gone, or about a delivery that is settled, does
 * nothing. Calls take effect in their order.
 *
 * <p>Whoever hears {@link QueueEvent.Down} closes every lane that it has ever opened and not
 * closed: an {@link Lanes#open} that was under way would otherwise open its lane on the next
 * connection, where nobody knows of it.
 */
public interface ItemConsumer extends AutoCloseable {
  /** Connects, and reconnects by itself until closed; tells {@link QueueEvent.Up}. Called once. */
  void start(Consumer<QueueEvent> listener);

  /** Has the call made on the lanes of the connection that stands; without one it is dropped. */
  void withLanes(Consumer<Lanes> call);

  /**
   * Closes every lane and the connection, after the calls made before; waits until that is done,
   * but not for long. The listener hears nothing any more. Not to be called from the listener.
   */
  @Override
  void close();
}
