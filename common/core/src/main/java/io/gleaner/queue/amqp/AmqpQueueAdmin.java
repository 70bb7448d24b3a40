package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ChannelContinuationTimeoutException;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.queue.QueueAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Declares, counts and deletes a Job's queues on RabbitMQ. It connects on first use and is not
 * thread-safe. Each request uses a new channel, because the broker closes a channel when it refuses
 * a request.
 *
 * <p>RabbitMQ logs an error for each look at a queue that does not exist. A service has many
 * submitted Jobs, so their ordinary life includes no such look.
 */
public final class AmqpQueueAdmin implements QueueAdmin {
  private static final Logger LOG = LoggerFactory.getLogger(AmqpQueueAdmin.class);
  private static final long UNRESPONSIVE = -2;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  private final AmqpConnections connections;
  private final QueueType type;
  private final Notices notices;
  private final QueueNames names;
  private final String place;

  /** Keeps the connection between requests, unless the caller has pools. */
  private final @Nullable ConnectionPools ownPools;

  private final AmqpConnections requests;

  /**
   * The {@link System#nanoTime} since which the queue has been unresponsive while the broker itself
   * responds; otherwise null.
   */
  private @Nullable Long unresponsiveSince;

  /**
   * Creates the admin without connecting yet.
   *
   * @param type the type of the queues on RabbitMQ; other brokers ignore it
   * @param notices receives messages for the user, for example when the broker blocks or unblocks
   *     publishers
   */
  public AmqpQueueAdmin(AmqpConnections connections, QueueType type, Notices notices) {
    this.ownPools = connections.pools() == null ? new ConnectionPools(connections, 1) : null;
    this.requests = ownPools == null ? connections : ownPools.connections();
    this.connections = connections;
    this.type = type;
    this.notices = notices;
    this.names = connections.queues();
    this.place = connections.address().place();
  }

  @Override
  public void connect() {
    requests.connect();
  }

  @Override
  public boolean create() {
    BrokerTraits traits = traits();
    // Declare the companion queues first, because the item queue may send messages to them as soon
    // as it exists.
    Map<String, Object> companion = traits.companionArguments(type);
    declare(names.returned(), companion);
    boolean created = false;
    if (!connections.submitted()) {
      declare(names.foreign(), companion);
      created = counted(names.items()) < 0;
    }
    declare(names.items(), traits.itemsArguments(type, names));
    return created;
  }

  @Override
  public void verifyRedelivery() {
    // What the broker takes out of a submitted Job's queue is put back.
    if (!connections.submitted()) {
      new RedeliveryCheck(connections, traits().companionArguments(type)).run(notices);
    }
  }

  @Override
  public Depth depth() {
    long items = ready(names.items());
    if (items < 0) {
      String gone = "The queue %s is not there on the broker at %s.";
      throw items == UNRESPONSIVE
          ? unresponsiveError(names.items())
          : GleanerException.permanent(gone.formatted(names.items(), place));
    }
    if (!connections.submitted()) {
      return new Depth(
          items, Math.max(counted(names.returned()), 0), Math.max(counted(names.foreign()), 0));
    }
    // If both queues are empty, the Job may be failed, so both counts must be certain then.
    long returned = items > 0 ? counted(names.returned()) : ready(names.returned());
    if (returned == UNRESPONSIVE) {
      throw unresponsiveError(names.returned());
    }
    return new Depth(items, Math.max(returned, 0), 0);
  }

  /**
   * A node of a Khepri cluster answers look-ups from its own copy of the metadata. A declaration
   * needs the majority, and brings that copy up to date.
   */
  @Override
  public boolean confirmAbsence() {
    String scratch = names.newScratch();
    Map<String, Object> arguments =
        BrokerTraits.expiring(traits().companionArguments(QueueType.CLASSIC));
    Request lookAfterWrite =
        channel -> {
          channel.queueDeclare(scratch, true, false, false, arguments);
          channel.queueDelete(scratch);
          return channel.queueDeclarePassive(names.items()).getMessageCount();
        };
    try {
      return ask("Confirming that the queue %s is gone".formatted(names.items()), lookAfterWrite)
          < 0;
    } catch (GleanerException e) {
      if (AmqpErrors.forbids(e)) {
        // A user who may only watch Jobs can learn nothing more.
        return true;
      }
      throw GleanerException.unreachable(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public long putBackReturned() {
    long returned = depth().returned();
    return returned == 0 ? 0 : new ReturnedMessages(connections).putBack(returned);
  }

  @Override
  public void deleteIfStuck() {
    long since = unresponsiveSince == null ? System.nanoTime() : unresponsiveSince;
    unresponsiveSince = null;
    if (ready(names.items()) != UNRESPONSIVE) {
      return;
    }
    if ((System.nanoTime() - since) / 1_000_000 < connections.factory().getChannelRpcTimeout()) {
      unresponsiveSince = since;
      throw unresponsiveError(names.items());
    }
    // This throws if a new queue does not work either, as when most nodes are down. The Job's queue
    // may then still recover.
    verifyRedelivery();
    if (ready(names.items()) == UNRESPONSIVE) {
      notices.say(
          "The queue %s stays silent, a new one works: deleting it.".formatted(names.items()));
      delete(names.items());
    }
  }

  @Override
  public void delete() {
    awaitLeader(names.items());
    // Delete the companion queues last, because the item queue may send messages to them until it
    // is gone.
    delete(names.items());
    delete(names.returned());
    if (!connections.submitted() || !deleteIfUnused(names.foreign())) {
      reasonToKeepForeign().ifPresentOrElse(this::reportKeptForeign, () -> delete(names.foreign()));
    }
  }

  /**
   * Waits a while until a queue answers a read. A new leader of an item queue starts a process for
   * its dead letters. If the queue is deleted before that process has registered, it crashes until
   * RabbitMQ gives up rabbit_fifo_dlx_sup, without which no Job's queue works on that node.
   */
  private void awaitLeader(String queue) {
    try (ConnectionLease lease = requests.lease(ConnectionUse.ADMIN)) {
      try {
        lease
            .openChannel()
            .asyncCompletableRpc(new AMQP.Basic.Get.Builder().queue(queue).build())
            .get(ELECTION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        // A queue that never elects a leader must still be deleted.
        lease.discard();
      } catch (IOException | ExecutionException | ShutdownSignalException e) {
        if (AmqpErrors.code(e) == 0 || AmqpErrors.code(e) == AMQP.CONNECTION_FORCED) {
          throw AmqpErrors.requestFailed(connections.address(), "Deleting the queue " + queue, e);
        }
        LOG.debug("the queue {} cannot be read before its deletion", queue, e);
      } catch (InterruptedException e) {
        lease.discard();
        Thread.currentThread().interrupt();
        throw GleanerException.unreachable("Deleting the queue " + queue + " was interrupted.", e);
      }
    }
  }

  /**
   * Returns false if a queue still exists. RabbitMQ refuses these conditions for every quorum
   * queue, but this is the only request that it answers without an error for a missing one.
   */
  private boolean deleteIfUnused(String queue) {
    try {
      ask(
          "Deleting the queue " + queue,
          channel ->
              channel
                  .queueDelete(queue, /* ifUnused= */ true, /* ifEmpty= */ true)
                  .getMessageCount());
      return true;
    } catch (GleanerException e) {
      if (AmqpErrors.code(e) != AMQP.NOT_IMPLEMENTED
          && AmqpErrors.code(e) != AMQP.PRECONDITION_FAILED) {
        throw e;
      }
      return false;
    }
  }

  private void delete(String queue) {
    ask("Deleting the queue " + queue, channel -> channel.queueDelete(queue).getMessageCount());
  }

  /** Quorum queues cannot be deleted on the condition that they are empty, so this looks first. */
  private Optional<String> reasonToKeepForeign() {
    String queue = names.foreign();
    // The count of messages leaves out those that a consumer holds.
    long consumers =
        ask(
            "Looking up the queue " + queue,
            channel -> channel.queueDeclarePassive(queue).getConsumerCount());
    long messages = consumers < 0 ? 0 : ready(queue);
    if (messages > 0) {
      return Optional.of(
          "it holds %s message%s that workers have set aside"
              .formatted(messages, messages == 1 ? "" : "s"));
    }
    if (messages == UNRESPONSIVE) {
      return Optional.of("it does not answer, and may hold messages that workers have set aside");
    }
    return consumers > 0 ? Optional.of("another program is reading it") : Optional.empty();
  }

  private void reportKeptForeign(String reason) {
    notices.say(
        "The queue %1$s is kept, because %2$s. When it is no longer needed, run: rabbitmqctl delete_queue -p '%3$s' %1$s"
            .formatted(names.foreign(), reason, connections.address().virtualHost()));
  }

  @Override
  public void close() {
    if (ownPools != null) {
      ownPools.close();
    }
  }

  /**
   * Returns the number of ready messages, -1 if the queue does not exist, or {@link #UNRESPONSIVE}
   * if it does not respond. RabbitMQ reports 0 while a queue's leader is unavailable, so a count of
   * 0 is verified with basic.get, which needs a quorum of the queue's nodes.
   */
  private long ready(String queue) {
    long counted = counted(queue);
    if (counted != 0) {
      return counted;
    }
    try {
      // The fetched message is requeued when this request's channel closes.
      return ask(
          "Reading from the queue " + queue,
          channel -> {
            GetResponse first = channel.basicGet(queue, false);
            return first == null ? 0 : first.getMessageCount() + 1L;
          });
    } catch (GleanerException e) {
      // A timeout here points to the queue: a frozen or unreachable broker would have missed its
      // heartbeats much earlier.
      if (AmqpErrors.code(e) == AMQP.INTERNAL_ERROR
          || e.getCause() instanceof ChannelContinuationTimeoutException) {
        return UNRESPONSIVE;
      }
      throw e;
    }
  }

  private GleanerException unresponsiveError(String queue) {
    return GleanerException.unreachable(
        ("The queue %s on the broker at %s does not answer: most of the nodes that keep it"
                + " may be down.")
            .formatted(queue, place),
        null);
  }

  /**
   * Returns the message count that the broker reports for a queue, or -1 if the queue does not
   * exist.
   */
  private long counted(String queue) {
    return ask(
        "Looking up the queue " + queue,
        channel -> channel.queueDeclarePassive(queue).getMessageCount());
  }

  private void declare(String queue, Map<String, Object> arguments) {
    try {
      ask(
          "Declaring the queue " + queue,
          channel -> channel.queueDeclare(queue, true, false, false, arguments).getMessageCount());
    } catch (GleanerException e) {
      if (!DeclarationErrors.isRefusal(e)) {
        throw e;
      }
      // The queue of foreign messages may be that of an earlier Job with another queue type.
      boolean inherited = queue.equals(names.foreign()) && counted(queue) >= 0;
      if (!inherited && !DeclarationErrors.isHarmless(e)) {
        throw DeclarationErrors.explain(connections.address(), queue, e);
      }
    }
  }

  /**
   * Runs a request on a new channel and returns its message count, or -1 if the queue does not
   * exist. {@code what} describes the request in error messages.
   */
  private long ask(String what, Request request) {
    try (ConnectionLease lease = requests.lease(ConnectionUse.ADMIN)) {
      try {
        return request.put(lease.openChannel());
      } catch (IOException | ShutdownSignalException e) {
        if (AmqpErrors.missing(e)) {
          return -1;
        }
        lease.recordFailure(e);
        throw AmqpErrors.requestFailed(connections.address(), what, e);
      }
    }
  }

  private BrokerTraits traits() {
    try (ConnectionLease lease = requests.lease(ConnectionUse.ADMIN)) {
      return BrokerTraits.of(lease.connection().getServerProperties());
    }
  }

  private interface Request {
    long put(Channel channel) throws IOException;
  }
}
