package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A channel with publisher confirms. During a memory or disk alarm, RabbitMQ stops reading from
 * connections that publish. On a connection of its own, the channel waits for the alarm to end,
 * without a timeout. On a worker's connection, {@link SharedConnection} deals with alarms.
 */
final class PublishingChannel implements AutoCloseable {
  private final Channel channel;

  /** Null if the connection is shared. */
  private final @Nullable CuttableConnection own;

  private volatile boolean blocked;
  private volatile boolean returned;
  private final Answers answers = new Answers();

  /** Counts the changes of {@link #blocked}. Only the connection's thread writes it. */
  private volatile long changes;

  /**
   * Connects to the broker. {@code notices} receives a message for the user whenever the broker
   * blocks or unblocks publishers.
   */
  PublishingChannel(AmqpConnections connections, String role, Notices notices) {
    this(connections, CuttableConnection.open(connections, role));
    String broker = "The broker at " + connections.address().place();
    channel
        .getConnection()
        .addBlockedListener(
            reason -> {
              changed(true);
              notices.say(broker + " blocks publishers: " + reason + ". Publishing waits for it.");
            },
            () -> {
              changed(false);
              notices.say(broker + " takes items again.");
            });
  }

  /** Opens a channel on a connection that stays open when the channel is closed. */
  PublishingChannel(AmqpConnections connections, Connection shared) {
    this(connections, shared, /* own= */ null);
  }

  private PublishingChannel(AmqpConnections connections, CuttableConnection own) {
    this(connections, own.connection(), own);
  }

  private PublishingChannel(
      AmqpConnections connections, Connection connection, @Nullable CuttableConnection own) {
    this.own = own;
    try {
      channel = AmqpConnections.channel(connection);
      channel.addReturnListener(message -> returned = true);
      channel.addConfirmListener(answers::onAck, answers::onNack);
      channel.confirmSelect();
    } catch (IOException | ShutdownSignalException e) {
      if (own != null) {
        connection.abort();
      }
      throw AmqpErrors.requestFailed(connections.address(), "Opening a channel to publish", e);
    }
  }

  Channel channel() {
    return channel;
  }

  /**
   * Publishes messages and waits for their confirms, and throws if any is refused. The wait times
   * out after {@code timeoutMillis} unless the broker is blocking publishers.
   */
  void publish(String queue, List<Copy> copies, int timeoutMillis)
      throws IOException, TimeoutException {
    if (!offer(queue, copies, timeoutMillis).isEmpty()) {
      throw new IOException("it was refused");
    }
  }

  /** Publishes like {@link #publish}, but returns the copies that the broker refused, in order. */
  List<Copy> offer(String queue, List<Copy> copies, int timeoutMillis)
      throws IOException, TimeoutException {
    returned = false;
    for (Copy copy : copies) {
      answers.expect(channel.getNextPublishSeqNo(), copy);
      channel.basicPublish("", queue, true, copy.properties(), copy.body());
    }
    awaitAnswers(timeoutMillis);
    if (returned) {
      throw new UnroutableException();
    }
    return answers.takeRefused();
  }

  /**
   * Waits until the broker has confirmed or refused every message. The client library calls the
   * confirm listeners before this wait ends, so {@link #answers} is complete afterwards.
   */
  private void awaitAnswers(int timeoutMillis) throws TimeoutException {
    while (true) {
      long before = changes;
      try {
        channel.waitForConfirms(timeoutMillis);
        return;
      } catch (TimeoutException e) {
        if (!blocked && changes == before) {
          throw e;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw GleanerException.unreachable("Publishing was interrupted.", e);
      }
    }
  }

  /**
   * Closes the channel, and a connection of its own. Waits a limited time for the broker's reply,
   * or not at all if the broker has blocked the connection and would not read the request.
   */
  @Override
  public void close() {
    if (own != null) {
      channel.getConnection().abort(blocked ? 1 : AmqpConnections.REPLY_MILLIS);
    } else {
      AmqpConnections.abort(channel);
    }
  }

  /** Cuts the channel's own connection, which also ends a write that the broker does not read. */
  void cut() {
    Objects.requireNonNull(own).cut();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  private void changed(boolean now) {
    blocked = now;
    changes++;
  }

  /**
   * Thrown when the broker returns a message because its queue was deleted or is on a node that is
   * down.
   */
  static final class UnroutableException extends IOException {
    private static final long serialVersionUID = 1L;

    UnroutableException() {
      super("there is no such queue, or its node is down");
    }
  }

  /** Matches the broker's answers with the copies of {@link #offer}, by sequence number. */
  private static final class Answers {
    private final NavigableMap<Long, Copy> unanswered = new TreeMap<>();
    private final NavigableMap<Long, Copy> refused = new TreeMap<>();

    synchronized void expect(long sequence, Copy copy) {
      unanswered.put(sequence, copy);
    }

    synchronized void onAck(long sequence, boolean multiple) {
      covered(sequence, multiple).clear();
    }

    synchronized void onNack(long sequence, boolean multiple) {
      refused.putAll(covered(sequence, multiple));
      covered(sequence, multiple).clear();
    }

    synchronized List<Copy> takeRefused() {
      List<Copy> copies = List.copyOf(refused.values());
      refused.clear();
      return copies;
    }

    private Map<Long, Copy> covered(long sequence, boolean multiple) {
      return unanswered.subMap(multiple ? 0 : sequence, sequence + 1);
    }
  }

  /**
   * The properties and body of a message to publish, such as an item or the replacement for a
   * delivery.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared by content
  record Copy(BasicProperties properties, byte[] body) {
    static Copy of(String uid, WorkItem item) {
      return new Copy(ItemMessages.properties(uid, item.index()), item.body().array());
    }
  }
}
