package io.gleaner.queue.amqp;

import com.rabbitmq.client.Connection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * The connections that one client keeps to a broker, for all its Jobs. This class is thread-safe.
 *
 * <p>Consuming, publishing and requests about queues use separate connections, so that an alarm of
 * the broker, which blocks publishers, does not block acknowledgements. Consumers share one
 * connection. They get another when its channels run out, for each shorter heartbeat that a short
 * lease needs, and for a Job whose queue has stopped answering.
 */
public final class ConnectionPools implements AutoCloseable {
  private static final int MAX_ISOLATED_QUEUES = 1_000;

  /** A connection has room for the channels of at least this many consumers. */
  private static final int MIN_CONSUMERS = 8;

  private final AmqpConnections unpooled;
  private final int size;
  private final Map<Kind, ConnectionPool> pools = new HashMap<>();
  private final SequencedSet<String> isolatedQueues = new LinkedHashSet<>();
  private boolean closed;

  /** Jobs with short leases need short heartbeats, of which there are at most five lengths. */
  private record Kind(ConnectionUse use, int heartbeatSeconds) {}

  /**
   * Prepares to connect.
   *
   * @param unpooled makes the connections, and gives them their names
   * @param size how many connections are kept for publishing, and how many for requests
   */
  public ConnectionPools(AmqpConnections unpooled, int size) {
    this.unpooled = unpooled;
    this.size = size;
  }

  /** Returns an access to the broker that borrows its connections from these pools. */
  public AmqpConnections connections() {
    return unpooled.borrowingFrom(this);
  }

  ConnectionLease lease(AmqpConnections borrower, ConnectionUse use) {
    ConnectionPool pool = poolFor(borrower, use);
    AmqpConnections opener = borrower.of(unpooled.job(), unpooled.id());
    return new ConnectionLease(
        pool.take(() -> CuttableConnection.open(opener, use.role)),
        pool::giveBack,
        () -> isolate(borrower.job()));
  }

  private synchronized ConnectionPool poolFor(AmqpConnections borrower, ConnectionUse wanted) {
    if (closed) {
      throw ConnectionPool.closedError();
    }
    ConnectionUse use =
        wanted == ConnectionUse.WORKER && isolatedQueues.contains(borrower.job())
            ? ConnectionUse.ISOLATED_WORKER
            : wanted;
    return pools.computeIfAbsent(
        new Kind(use, borrower.factory().getRequestedHeartbeat()),
        kind ->
            use == ConnectionUse.WORKER
                ? new ConnectionPool(use, 1, it -> maxConsumers(it.connection()))
                : new ConnectionPool(use, size, it -> 1));
  }

  /**
   * RabbitMQ closes a whole connection for some errors of one queue, and a stuck channel can only
   * be ended in the same way. The other Jobs are to suffer that only once.
   */
  private synchronized void isolate(String queue) {
    isolatedQueues.addLast(queue);
    if (isolatedQueues.size() > MAX_ISOLATED_QUEUES) {
      isolatedQueues.removeFirst();
    }
  }

  /** Returns how many channels one consumer may have, so that none takes those of another. */
  static int channelsPerConsumer(Connection connection) {
    return Math.clamp(
        AmqpConnections.maxChannels(connection) / MIN_CONSUMERS, 1, LaneChannels.MAX_CHANNELS);
  }

  private static int maxConsumers(Connection connection) {
    return AmqpConnections.maxChannels(connection) / channelsPerConsumer(connection);
  }

  /** Closes all connections for good. */
  @Override
  public void close() {
    List<ConnectionPool> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(pools.values());
    }
    all.forEach(ConnectionPool::close);
  }
}
