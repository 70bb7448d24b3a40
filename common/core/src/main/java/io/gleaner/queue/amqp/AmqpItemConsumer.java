package io.gleaner.queue.amqp;

import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.queue.adapter.SessionConsumer;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Consumes a Job's items from RabbitMQ over one {@link WorkerConnection}, with a channel for each
 * lane.
 */
public final class AmqpItemConsumer extends SessionConsumer<BrokerSession> {
  private static final ExponentialBackoff RECONNECT =
      new ExponentialBackoff(Duration.ofMillis(200), Duration.ofSeconds(5));

  final AmqpConnections connections;

  // One mover for each queue, so that a full queue of foreign messages does not hold up the Job.
  final MessageMover itemMover;
  final MessageMover foreignMover;

  /**
   * Counts refused logins. Like {@link #lanes}, which counts refused consumers, it is used only on
   * the adapter's thread.
   */
  private final RefusalCount loginRefusals = new RefusalCount();

  final RefusalCount lanes = new RefusalCount();

  /** The latest connection, even if it is lost. It is used only on the adapter's thread. */
  private @Nullable WorkerConnection latest;

  /**
   * Creates a consumer without connecting yet. The id of {@code connections} is part of every
   * consumer tag, and must be unique to this process.
   */
  public AmqpItemConsumer(AmqpConnections connections) {
    this(connections, RECONNECT);
  }

  AmqpItemConsumer(AmqpConnections connections, ExponentialBackoff backoff) {
    super(
        "gleaner-amqp-" + connections.id(),
        backoff,
        BrokerSession::checkIdleLanes,
        connections.factory().getChannelRpcTimeout());
    this.connections = connections;
    this.itemMover = mover(connections.queues().items(), backoff);
    this.foreignMover = mover(connections.queues().foreign(), backoff);
  }

  private MessageMover mover(String queue, ExponentialBackoff backoff) {
    return new MessageMover(
        connections,
        queue,
        backoff,
        this::publishingChannel,
        why -> post(() -> refused(why)),
        () -> inSession(BrokerSession::endWaitingLanes));
  }

  private PublishingChannel publishingChannel() {
    BrokerSession current = session();
    if (current == null) {
      throw GleanerException.unreachable("The worker is not connected to the broker.", null);
    }
    return current.link.publishingChannel();
  }

  @Override
  public String error() {
    String consuming = super.error();
    return consuming.isEmpty() ? itemMover.error() : consuming;
  }

  @Override
  protected void connect() {
    try {
      latest = new WorkerConnection(connections, latest);
      BrokerSession fresh = new BrokerSession(this, latest);
      loginRefusals.recordSuccess();
      up(fresh);
      fresh.lease.whenLost(cause -> post(() -> ended(fresh, cause)));
    } catch (GleanerException e) {
      failed(e, e.kind() == ErrorKind.CONFIGURATION && loginRefusals.recordRefusal());
    }
  }

  private void ended(BrokerSession broken, ShutdownSignalException cause) {
    if (session() == broken) {
      broken.end();
      String why =
          cause.isInitiatedByApplication()
              ? "the broker did not answer in time"
              : AmqpErrors.reason(cause);
      String place = connections.address().place();
      String lost = "The connection to the broker at %s was lost: %s.".formatted(place, why);
      down(Objects.requireNonNullElse(broken.link.whyCut(), lost));
      connectLater();
    }
  }

  @Override
  protected void abandon(BrokerSession broken) {
    broken.lease.discard();
  }

  @Override
  protected void disconnect() {
    BrokerSession current = session();
    if (current != null) {
      current.end();
    }
    itemMover.close();
    foreignMover.close();
  }
}
