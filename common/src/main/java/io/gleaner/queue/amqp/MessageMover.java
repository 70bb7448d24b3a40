package io.gleaner.queue.amqp;

import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import io.gleaner.retry.ReconnectDelay;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes copies in place of messages that a consumer holds: of one that is not the Job's, in its
 * queue for foreign messages; of what is left of a chunk, or what an item has found, as single
 * items. One message after the other, each until the broker has confirmed all that takes its place.
 * On a thread of its own, as it waits; and on a connection of its own, as the broker may block a
 * connection that publishes, and acknowledgements must go on.
 */
final class MessageMover implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MessageMover.class);

  /** So many are confirmed within one wait for the broker, be it ever so slow. */
  private static final int MOST_AT_ONCE = 1_000;

  private final AmqpConnections connections;
  private final ReconnectDelay backoff;
  private final Consumer<GleanerException> refused;
  private final RefusalCount refusals = new RefusalCount();
  private final ThreadPoolExecutor thread;

  /** Used by the thread only. */
  private @Nullable PublishingChannel open;

  /** Does nothing yet. {@code refused} hears, from the thread, what only a person can mend. */
  MessageMover(
      AmqpConnections connections, ReconnectDelay backoff, Consumer<GleanerException> refused) {
    this.connections = connections;
    this.backoff = backoff;
    this.refused = refused;
    // Its thread starts with the first message; after close it takes none.
    ThreadFactory named = DaemonThreads.named("gleaner-mover-" + connections.id());
    this.thread =
        new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), named) {
          @Override
          protected void terminated() {
            disconnect();
          }
        };
    thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Returns at once. A message that is not {@code stillHeld} is in its queue, and comes again. */
  void move(String queue, List<Copy> copies, BooleanSupplier stillHeld, Runnable done) {
    thread.execute(() -> moveUntilDone(queue, copies, stillHeld, done));
  }

  @Override
  public void close() {
    // It may wait for the end of an alarm.
    thread.shutdownNow();
  }

  private void moveUntilDone(
      String queue, List<Copy> copies, BooleanSupplier stillHeld, Runnable done) {
    int failures = 0;
    while (!thread.isShutdown() && stillHeld.getAsBoolean()) {
      try {
        publish(queue, copies);
        refusals.worked();
        done.run();
        return;
      } catch (GleanerException e) {
        disconnect();
        failures++;
        if (failures == 1) {
          LOG.warn(
              "A message stays unacknowledged until it can be set aside or unpacked. {}",
              e.getMessage());
        }
        if (e.kind() == ErrorKind.CONFIGURATION && refusals.counts()) {
          refused.accept(e);
        }
        double chance = ThreadLocalRandom.current().nextDouble();
        LockSupport.parkNanos(backoff.after(failures, chance).toNanos());
      }
    }
  }

  private void publish(String queue, List<Copy> copies) {
    try {
      for (int from = 0; from < copies.size(); from += MOST_AT_ONCE) {
        List<Copy> some = copies.subList(from, Math.min(copies.size(), from + MOST_AT_ONCE));
        connected().publish(queue, some, AmqpConnections.REPLY_MILLIS);
      }
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      if (!AmqpErrors.forbids(e)) {
        throw AmqpErrors.asking(connections.address(), "Publishing to the queue " + queue, e);
      }
      boolean foreign = queue.equals(connections.queues().foreign());
      String use =
          "%s in the queue %s by the exchange amq.default"
              .formatted(foreign ? "set a message aside" : "unpack a message", queue);
      throw AmqpErrors.forbidden(connections.address(), "write", use, e);
    }
  }

  private PublishingChannel connected() {
    if (open == null || !open.channel().isOpen()) {
      disconnect();
      open = new PublishingChannel(connections, "mover", LOG::warn);
    }
    return open;
  }

  private void disconnect() {
    if (open != null) {
      open.close();
      open = null;
    }
  }
}
