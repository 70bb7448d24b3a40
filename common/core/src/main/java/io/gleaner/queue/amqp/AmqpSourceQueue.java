package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.queue.SourceQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A user's queue on an AMQP broker. Its counters are read over a connection of their own, because
 * on the consumer's connection a reply would wait behind the messages.
 */
public final class AmqpSourceQueue implements SourceQueue {
  static final int ABORT_MILLIS = 1_000;

  private static final Duration QUORUM_COUNT_TIMEOUT = Duration.ofMillis(250);
  private static final int MAX_COUNT_TRIES = 12;

  private final AmqpConnections connections;
  private final String name;
  private @Nullable Channel channel;
  private boolean checked;

  /** Prepares to use the queue of this name, without connecting yet. */
  public AmqpSourceQueue(AmqpConnections connections, String name) {
    this.connections = connections;
    this.name = name;
  }

  @Override
  public void check() {
    if (checked) {
      return;
    }
    depth();
    try {
      Connection connection = channel().getConnection();
      new SourceDeclaration(connection, name).requireSuitable();
      requireReadPermission(connection);
      checked = true;
    } catch (IOException | ShutdownSignalException e) {
      close();
      throw failure(e);
    }
  }

  /**
   * RabbitMQ checks the permission before the arguments, so a consumer with an invalid priority
   * tests the permission and never gets a message.
   */
  private void requireReadPermission(Connection connection) throws IOException {
    Channel trial = AmqpConnections.channel(connection);
    try {
      trial.basicQos(1);
      trial.basicConsume(
          name, false, Map.of("x-priority", "permission check"), new DefaultConsumer(trial));
    } catch (IOException e) {
      if (AmqpErrors.code(e) != AMQP.PRECONDITION_FAILED) {
        throw e;
      }
    } finally {
      AmqpConnections.abort(trial);
    }
  }

  @Override
  public Depth depth() {
    return reliable(this::askDepth, System::nanoTime);
  }

  /**
   * Asks until the answer can be believed. RabbitMQ reports neither messages nor consumers for a
   * quorum queue that is too busy to answer in time. A slow link looks the same, so the last of a
   * few such answers stands.
   */
  static Depth reliable(Supplier<Depth> ask, LongSupplier nanoTime) {
    for (int tries = 1; ; tries++) {
      long askedAt = nanoTime.getAsLong();
      Depth depth = ask.get();
      boolean late = nanoTime.getAsLong() - askedAt >= QUORUM_COUNT_TIMEOUT.toNanos();
      if (!late || !depth.equals(new Depth(0, 0)) || tries == MAX_COUNT_TRIES) {
        return depth;
      }
    }
  }

  private Depth askDepth() {
    try {
      AMQP.Queue.DeclareOk queue = channel().queueDeclarePassive(name);
      return new Depth(Integer.toUnsignedLong(queue.getMessageCount()), queue.getConsumerCount());
    } catch (IOException | ShutdownSignalException e) {
      close();
      throw failure(e);
    }
  }

  private Channel channel() throws IOException {
    if (channel != null && channel.isOpen()) {
      return channel;
    }
    close();
    Connection connection = connections.open("source");
    try {
      channel = AmqpConnections.channel(connection);
      return channel;
    } catch (IOException | RuntimeException e) {
      connection.abort(ABORT_MILLIS);
      throw e;
    }
  }

  @Override
  public Subscription subscribe(int window, Overflow overflow) {
    return SourceConsumer.start(connections, name, window, overflow, this::failure);
  }

  private GleanerException failure(Exception error) {
    BrokerAddress address = connections.address();
    if (AmqpErrors.missing(error)) {
      return GleanerException.configuration(
          "There is no queue %s in the virtual host %s of the broker at %s. Check the name, or declare the queue first: Gleaner does not create it."
              .formatted(name, address.virtualHost(), address.place()),
          error);
    }
    if (AmqpErrors.forbids(error)) {
      return GleanerException.configuration(
          "The user %s may not read the queue %s on the broker at %s (%s). Add the queue to that user's read permission."
              .formatted(address.user(), name, address.place(), AmqpErrors.reason(error)),
          error);
    }
    if (AmqpErrors.code(error) == AMQP.RESOURCE_LOCKED) {
      return SourceDeclaration.deletesItself(name, "it is exclusive to another connection");
    }
    if (AmqpErrors.code(error) == AMQP.PRECONDITION_FAILED) {
      // The broker ends a consumer in this way that has waited too long for its disk.
      return GleanerException.unreachable(
          "The broker has stopped delivering the queue %s: %s."
              .formatted(name, AmqpErrors.reason(error)),
          error);
    }
    return AmqpErrors.requestFailed(address, "Reading the queue " + name, error);
  }

  @Override
  public void close() {
    if (channel != null) {
      channel.getConnection().abort(ABORT_MILLIS);
      channel = null;
    }
  }
}
