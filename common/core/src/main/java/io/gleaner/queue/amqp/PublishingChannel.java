package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.BlockedCallback;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.UnblockedCallback;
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
 * connections that publish. On a connection that it has leased, the channel waits for the alarm to
 * end, without a timeout. On a worker's connection, {@link WorkerConnection} deals with alarms.
 */
final class PublishingChannel implements AutoCloseable {
  private final Channel channel;

  /** Null if the connection is a worker's. */
  private final @Nullable ConnectionLease own;

  /** Says why the broker blocks publishers, or is empty. */
  private volatile String alarm = "";

  private volatile boolean returned;
  private final Answers answers = new Answers();

  /** Counts the changes of {@link #alarm}. Only the connection's thread writes it. */
  private volatile long changes;

  /**
   * Connects to the broker. {@code notices} receives a message for the user whenever the broker
   * blocks or unblocks publishers.
   */
  PublishingChannel(AmqpConnections connections, Notices notices) {
    this(connections, connections.lease(ConnectionUse.PUBLISHER));
    whenBlocked(
        reason -> {
          changed(AmqpErrors.alarm(connections.address(), reason) + ". Publishing waits for it.");
          notices.say(alarm);
        },
        () -> {
          changed("");
          notices.say("The broker at " + connections.address().place() + " takes items again.");
        });
  }

  /** Opens a channel on a connection that stays open when the channel is closed. */
  PublishingChannel(AmqpConnections connections, Connection shared) {
    this(connections, shared, /* own= */ null);
  }

  private PublishingChannel(AmqpConnections connections, ConnectionLease own) {
    this(connections, own.connection(), own);
  }

  private PublishingChannel(
      AmqpConnections connections, Connection connection, @Nullable ConnectionLease own) {
    this.own = own;
    try {
      channel = own == null ? AmqpConnections.channel(connection) : own.openChannel();
      channel.addReturnListener(message -> returned = true);
      channel.addConfirmListener(answers::onAck, answers::onNack);
      channel.confirmSelect();
    } catch (IOException | ShutdownSignalException e) {
      if (own != null) {
        own.recordFailure(e);
        own.close();
      }
      throw AmqpErrors.requestFailed(connections.address(), "Opening a channel to publish", e);
    }
  }

  Channel channel() {
    return channel;
  }

  /** Returns sentences that say why publishing waits for the broker, or an empty text. */
  String alarm() {
    return alarm;
  }

  /** Listens for the alarms that block the channel's leased connection. */
  void whenBlocked(BlockedCallback onBlocked, UnblockedCallback onUnblocked) {
    Objects.requireNonNull(own).whenBlocked(onBlocked, onUnblocked);
  }

  /** Makes all calls fail during an alarm, instead of waiting for its end. */
  void failWhenBlocked() {
    whenBlocked(reason -> cut(), () -> {});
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
        if (alarm.isEmpty() && changes == before) {
          throw e;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw GleanerException.unreachable("Publishing was interrupted.", e);
      }
    }
  }

  /** Closes the channel and its lease. Any thread may call this. */
  @Override
  public void close() {
    if (own == null) {
      AmqpConnections.abort(channel);
      return;
    }
    if (answers.areDue() && channel.isOpen()) {
      // The broker may have stopped reading, and another thread may be stuck in a write.
      own.cut();
    }
    own.close();
  }

  /**
   * Cuts the channel's leased connection, which also ends a write that the broker does not read.
   */
  void cut() {
    Objects.requireNonNull(own).cut();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
  private void changed(String now) {
    alarm = now;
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

    synchronized boolean areDue() {
      return !unanswered.isEmpty();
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
