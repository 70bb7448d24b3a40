package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes to a queue that may be full, and keeps track of which messages the broker refused.
 * Repeating a whole batch instead would fill the queue with duplicates of its first messages and
 * never get to the last ones. It opens a channel when needed. One thread publishes, but any may
 * close it or ask for its alarm.
 */
final class LimitedQueueWriter implements AutoCloseable {
  /**
   * The maximum number of messages in one batch. Even a slow broker confirms this many within one
   * reply timeout.
   */
  private static final int MAX_BATCH = 1_000;

  /**
   * How long to accept refusals before opening a new channel. A quorum queue tells each channel
   * once that it is full, and does not always withdraw that, for example when its policy is
   * removed. A new channel gets the current state.
   */
  private static final Duration RECONNECT_AFTER = Duration.ofSeconds(10);

  private final String queue;
  private final Supplier<PublishingChannel> opener;

  private final AtomicReference<@Nullable PublishingChannel> channel = new AtomicReference<>();
  private int batchSize = MAX_BATCH;

  /** The {@link System#nanoTime} of the last new channel or accepted message. */
  private long lastProgress;

  LimitedQueueWriter(String queue, Supplier<PublishingChannel> opener) {
    this.queue = queue;
    this.opener = opener;
  }

  /**
   * Publishes a batch from the front of {@code pending} and removes the messages that the broker
   * confirms. An exception leaves {@code pending} unchanged.
   *
   * @return false if the broker refused any message
   */
  boolean offer(Deque<Copy> pending) throws IOException, TimeoutException {
    List<Copy> batch = pending.stream().limit(batchSize).toList();
    List<Copy> refused;
    try {
      refused = connected().offer(queue, batch, AmqpConnections.REPLY_MILLIS);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      close();
      throw e;
    }
    batch.forEach(published -> pending.removeFirst());
    for (int i = refused.size() - 1; i >= 0; i--) {
      pending.addFirst(refused.get(i));
    }
    int accepted = batch.size() - refused.size();
    batchSize = refused.isEmpty() ? Math.min(2 * batchSize, MAX_BATCH) : Math.max(1, accepted);
    if (accepted > 0) {
      lastProgress = System.nanoTime();
    } else if (System.nanoTime() - lastProgress > RECONNECT_AFTER.toNanos()) {
      close();
    }
    return refused.isEmpty();
  }

  /** Returns the channel on which it publishes, for questions about the queue. */
  Channel channel() {
    return connected().channel();
  }

  private PublishingChannel connected() {
    PublishingChannel current = channel.get();
    if (current == null || !current.channel().isOpen()) {
      close();
      current = opener.get();
      channel.set(current);
      lastProgress = System.nanoTime();
    }
    return current;
  }

  /** Returns the {@link PublishingChannel#alarm} of the present channel. */
  String alarm() {
    PublishingChannel current = channel.get();
    return current == null ? "" : current.alarm();
  }

  /** Closes the channel. The next {@link #offer} opens a new one. */
  @Override
  public void close() {
    PublishingChannel current = channel.getAndSet(null);
    if (current != null) {
      current.close();
    }
  }
}
