package io.gleaner.queue.amqp;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.reconnect.ExponentialBackoff;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection on which a worker consumes. A worker with {@link ConnectionPools} shares it with
 * other Jobs, and never publishes on it. Any other worker has only this one connection.
 *
 * <p>During a memory or disk alarm, RabbitMQ stops reading from a connection that publishes. That
 * would hold back the acknowledgements which can end the alarm. A blocked connection is therefore
 * cut, and its successor only consumes for a while. The broker reveals an alarm only to a client
 * that publishes, so the successor then has to try again.
 */
final class WorkerConnection {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerConnection.class);

  /** How long a connection only consumes, by the number of its predecessors that were blocked. */
  private static final ExponentialBackoff AFTER_ALARM =
      new ExponentialBackoff(Duration.ofSeconds(8), Duration.ofSeconds(30));

  /** The channels that lanes leave free, one for each {@link MessageMover}. */
  private static final int PUBLISHING_CHANNELS = 2;

  final ConnectionLease lease;
  private final Connection connection;
  private final AmqpConnections connections;

  private final long publishesFromNanos;
  private final AtomicBoolean hasPublished = new AtomicBoolean();

  /** The alarm that has cut this connection or its predecessor, until the broker confirms again. */
  private volatile @Nullable Alarm alarm;

  private volatile boolean cut;

  /** Connects. {@code previous} is the connection that this one replaces, if there was one. */
  WorkerConnection(AmqpConnections connections, @Nullable WorkerConnection previous) {
    this.connections = connections;
    this.lease = connections.lease(ConnectionUse.WORKER);
    this.connection = lease.connection();
    Alarm known = previous != null && previous.cut ? previous.alarm : null;
    this.alarm = known;
    this.publishesFromNanos = System.nanoTime() + (known == null ? 0 : known.pause().toNanos());
  }

  /** Returns how many channels the lanes may use without taking those of other users. */
  int channelsForLanes() {
    return connections.pools() != null
        ? ConnectionPools.channelsPerConsumer(connection)
        : Math.max(1, AmqpConnections.maxChannels(connection) - PUBLISHING_CHANNELS);
  }

  /** Opens a channel for publishing. Throws a transient error if it is too soon after an alarm. */
  PublishingChannel publishingChannel() {
    if (connections.pools() != null) {
      return new PublishingChannel(connections, Notices.NONE);
    }
    Alarm known = alarm;
    if (known != null && System.nanoTime() - publishesFromNanos < 0) {
      throw GleanerException.unreachable(describe(known) + ".", null);
    }
    if (!hasPublished.getAndSet(true)) {
      lease.whenBlocked(this::cut, () -> {});
    }
    PublishingChannel publishing = new PublishingChannel(connections, connection);
    publishing.channel().addConfirmListener((tag, many) -> confirmed(), (tag, many) -> {});
    awaitReader();
    return publishing;
  }

  /**
   * Waits until the client library's reader thread has finished with the replies so far. It locks a
   * channel once more after it has handed over a reply. If a write that an alarm blocks took that
   * lock first, the broker's notice of the alarm would never be read. A reply on another channel
   * shows that the reader is past that point.
   */
  private void awaitReader() {
    try {
      AmqpConnections.abort(AmqpConnections.channel(connection));
    } catch (IOException | ShutdownSignalException e) {
      // Either no channel is free, or the connection is lost, which publishing will report.
      LOG.debug("opening a channel to wait for the reader", e);
    }
  }

  /** Returns a sentence with the reason if this connection was cut because of an alarm. */
  @Nullable String whyCut() {
    Alarm known = alarm;
    return cut && known != null
        ? describe(known) + ". The worker reconnects, so that it can still acknowledge items."
        : null;
  }

  private void confirmed() {
    alarm = null;
  }

  private void cut(String reason) {
    Alarm before = alarm;
    alarm = new Alarm(reason, before == null ? 1 : before.cuts + 1);
    cut = true;
    lease.cut();
  }

  private String describe(Alarm known) {
    return AmqpErrors.alarm(connections.address(), known.reason);
  }

  /** The broker's reason for an alarm, and how many connections in a row it has cost. */
  private record Alarm(String reason, int cuts) {
    Duration pause() {
      return AFTER_ALARM.after(cuts, ThreadLocalRandom.current().nextDouble());
    }
  }
}
