package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ChannelContinuationTimeoutException;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages one worker's lanes on a RabbitMQ connection. Deliveries arrive on the client library's
 * threads, and everything else runs on the adapter's thread.
 */
final class BrokerSession implements Lanes {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSession.class);

  /**
   * A placeholder id that represents all deliveries in {@link #endedForRoom}, so that the worker
   * does not appear idle while they wait.
   */
  private static final DeliveryId HELD_FOR_ROOM = new DeliveryId(-1, 0);

  final WorkerConnection link;
  final ConnectionLease lease;
  private final Connection connection;
  private final AmqpItemConsumer consumer;
  private final AmqpConnections connections;
  private final String queue;
  private final Map<Integer, Lane> lanes = new ConcurrentHashMap<>();
  private final LaneChannels channels;

  /** The ended lanes whose deliveries wait until a full queue has room for their contents. */
  private final Set<Lane> endedForRoom = new HashSet<>();

  private boolean reportedHolding;

  BrokerSession(AmqpItemConsumer consumer, WorkerConnection link) {
    this.consumer = consumer;
    this.connections = consumer.connections;
    this.link = link;
    this.lease = link.lease;
    this.connection = lease.connection();
    this.queue = connections.queues().items();
    this.channels = new LaneChannels(link.channelsForLanes());
  }

  /** Gives up all lanes and the connection, so that the broker requeues their deliveries. */
  void end() {
    lanes.clear();
    lease.close();
  }

  @Override
  public void open(int number, int credit) {
    if (lanes.containsKey(number)) {
      LOG.error("Lane {} is open already; lane numbers are never used twice.", number);
      return;
    }
    try {
      Channel channel = channelForLane();
      Lane lane = new Lane(number, channel);
      lanes.put(number, lane);
      channel.basicQos(credit, false);
      channel.basicConsume(queue, false, tag(number), false, false, Map.of(), lane);
      consumer.found();
      consumer.lanes.recordSuccess();
    } catch (IOException | ShutdownSignalException e) {
      lanes.remove(number);
      if (!abortIfTimedOut(e)) {
        if (AmqpErrors.forbids(e) && consumer.lanes.recordRefusal()) {
          String what = "consume from the queue " + queue;
          consumer.refused(AmqpErrors.forbidden(connections.address(), "read", what, e));
        }
        consumer.lost(List.of(number), refusal("consume from", e));
      }
    }
  }

  private Channel channelForLane() throws IOException {
    Channel channel = channels.toShare();
    if (channel == null) {
      Channel own = lease.openChannel();
      own.addShutdownListener(cause -> consumer.post(() -> channelClosed(own, cause)));
      channel = own;
    }
    channels.addLane(channel);
    return channel;
  }

  @Override
  public void cancel(int number) {
    Lane lane = lanes.get(number);
    if (lane != null) {
      cancel(lane);
    }
  }

  private void cancel(Lane lane) {
    try {
      if (!lane.cancelled) {
        lane.cancelled = true;
        // This throws if the broker has already cancelled the consumer, because the client library
        // no longer knows its tag.
        lane.getChannel().basicCancel(tag(lane.number));
      }
    } catch (IOException | ShutdownSignalException e) {
      // If the channel has closed, its shutdown listener reports that.
      abortIfTimedOut(e);
    }
  }

  @Override
  public void close(int number) {
    Lane lane;
    synchronized (consumer) {
      lane = lanes.remove(number);
    }
    if (lane != null) {
      requeueAll(lane);
    }
  }

  /** Requeues the deliveries of a lane that has ended, and gives up its channel. */
  private void requeueAll(Lane lane) {
    if (channels.removeLane(lane.getChannel())) {
      lease.closeChannel(lane.getChannel());
    } else {
      cancel(lane);
      List.copyOf(lane.held.keySet()).forEach(tag -> settle(lane, tag, false));
    }
  }

  /**
   * Ends every lane whose deliveries are all waiting for room in a full queue, and keeps those
   * deliveries unacknowledged. Only consuming makes room, but a worker stops consuming when too
   * many of its deliveries wait. Ending the lanes makes the worker forget those deliveries and open
   * new lanes.
   */
  void endWaitingLanes() {
    for (Lane lane : List.copyOf(lanes.values())) {
      synchronized (consumer) {
        if (lane.held.isEmpty() || !lane.held.values().stream().allMatch(it -> it.moving().get())) {
          continue;
        }
        lanes.remove(lane.number);
      }
      endedForRoom.add(lane);
      cancel(lane);
      reportHolding();
      String why =
          ("The broker refuses messages for %s, probably because a policy limits the length of"
                  + " queues. The worker continues, and publishes them when there is room.")
              .formatted(queue);
      consumer.report(new QueueEvent.LaneLost(lane.number, why));
    }
  }

  private void reportHolding() {
    if (reportedHolding == endedForRoom.isEmpty() && connection.isOpen()) {
      reportedHolding = !reportedHolding;
      consumer.report(
          reportedHolding
              ? new QueueEvent.SettingAside(HELD_FOR_ROOM)
              : new QueueEvent.Settled(HELD_FOR_ROOM, ""));
    }
  }

  @Override
  public void giveBack(DeliveryId delivery) {
    settle(delivery, false);
  }

  @Override
  public void acknowledge(DeliveryId delivery) {
    settle(delivery, true);
  }

  @Override
  public void setAside(DeliveryId delivery, String why) {
    move(
        delivery,
        consumer.foreignMover,
        message ->
            List.of(new Copy(ItemMessages.setAside(message.properties(), why), message.body())),
        "A message of the queue %s was set aside: %s. Other programs must publish to a queue of their own, which a Job reads with --from-queue."
            .formatted(queue, why));
  }

  @Override
  public void unpack(DeliveryId delivery, List<WorkItem> items) {
    move(
        delivery,
        consumer.itemMover,
        message -> {
          String uid = ItemMessages.uid(message.properties());
          return items.stream().map(item -> Copy.of(uid, item)).toList();
        },
        "");
  }

  private void move(
      DeliveryId delivery, MessageMover mover, Function<Held, List<Copy>> copies, String sentence) {
    Lane lane = lanes.get(delivery.lane());
    Held message = lane == null ? null : lane.held.get(delivery.tag());
    if (lane != null && message != null && !message.moving().getAndSet(true)) {
      reportIfOpen(lane, new QueueEvent.SettingAside(delivery));
      mover.move(
          () -> copies.apply(message),
          () -> lane.held.containsKey(delivery.tag()) && lane.getChannel().isOpen(),
          () -> consumer.post(() -> moved(lane, delivery, sentence)));
    }
  }

  private void moved(Lane lane, DeliveryId delivery, String sentence) {
    settle(lane, delivery.tag(), true);
    consumer.report(new QueueEvent.Settled(delivery, sentence));
    if (lane.held.isEmpty() && endedForRoom.remove(lane)) {
      requeueAll(lane);
      reportHolding();
    }
  }

  private void settle(DeliveryId delivery, boolean done) {
    Lane lane = lanes.get(delivery.lane());
    if (lane != null) {
      settle(lane, delivery.tag(), done);
    }
  }

  private void settle(Lane lane, long tag, boolean done) {
    // The broker closes the channel if a delivery tag is settled twice.
    if (lane.held.remove(tag) != null) {
      answer(lane, tag, done);
    }
  }

  private void answer(Lane lane, long tag, boolean done) {
    try {
      if (done) {
        lane.getChannel().basicAck(tag, false);
      } else {
        lane.getChannel().basicNack(tag, false, true);
      }
    } catch (IOException | ShutdownSignalException e) {
      // The broker requeues the delivery when the channel closes, and the shutdown listeners report
      // the loss.
      LOG.debug("lane {} could not settle a delivery", lane.number, e);
    }
  }

  /**
   * Ends idle lanes if the broker says that the queue has no consumers. A queue that is deleted
   * while it has no leader does not cancel its consumers, so they would wait forever after the
   * queue is created again.
   */
  void checkIdleLanes() {
    try {
      for (Lane lane : lanes.values()) {
        if (lane.held.isEmpty() && lane.getChannel().consumerCount(queue) == 0) {
          cancelledByBroker(lane);
        }
      }
    } catch (IOException | ShutdownSignalException e) {
      abortIfTimedOut(e);
    }
  }

  /**
   * Ends a lane whose consumer the broker has cancelled. Closing its channel ensures that all its
   * deliveries are requeued.
   */
  private void cancelledByBroker(Lane lane) {
    if (lanes.remove(lane.number, lane)) {
      lease.closeChannel(lane.getChannel());
      String why =
          ("The broker cancelled the consumer of lane %s: the queue %s was deleted or moved, or a"
                  + " message was held for longer than the consumer timeout.")
              .formatted(lane.number, queue);
      consumer.report(new QueueEvent.LaneLost(lane.number, why));
    }
  }

  private void channelClosed(Channel channel, ShutdownSignalException cause) {
    // A lost connection is reported once for all lanes, not here. A lane that never started
    // consuming has already been removed by open().
    if (cause.isHardError()) {
      return;
    }
    endedForRoom.removeIf(lane -> lane.getChannel().equals(channel));
    reportHolding();
    for (Lane lane : List.copyOf(lanes.values())) {
      if (lane.getChannel().equals(channel) && lanes.remove(lane.number, lane)) {
        String why = refusal("continue consuming from", cause);
        consumer.report(new QueueEvent.LaneLost(lane.number, why));
      }
    }
  }

  /**
   * Reports an event unless its lane has ended. The client library can still hand over buffered
   * deliveries after that.
   */
  private void reportIfOpen(Lane lane, QueueEvent event) {
    synchronized (consumer) {
      if (lanes.containsKey(lane.number)) {
        consumer.report(event);
      }
    }
  }

  /**
   * Closes the connection if an AMQP method timed out, because its channel is then in an unknown
   * state. Returns true if the connection is closed.
   */
  private boolean abortIfTimedOut(Exception cause) {
    if (cause instanceof ChannelContinuationTimeoutException && connection.isOpen()) {
      LOG.warn("The queue {} does not answer; reconnecting.", queue);
    }
    lease.recordFailure(cause);
    return !connection.isOpen();
  }

  private String tag(int lane) {
    return connections.id() + "-" + lane;
  }

  private String refusal(String what, Exception cause) {
    return "The broker does not let the worker %s %s the queue %s: %s."
        .formatted(connections.id(), what, queue, AmqpErrors.reason(cause));
  }

  /**
   * An unsettled delivery, kept in case it must be set aside or unpacked. {@code moving} ensures
   * that this starts only once.
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared by content
  private record Held(BasicProperties properties, byte[] body, AtomicBoolean moving) {}

  /** One consumer. The client library calls it with deliveries from its own threads. */
  private final class Lane extends DefaultConsumer {
    private final int number;

    /** The unsettled deliveries, by delivery tag. */
    private final Map<Long, Held> held = new ConcurrentHashMap<>();

    /** Used only on the adapter's thread. */
    private boolean cancelled;

    Lane(int number, Channel channel) {
      super(channel);
      this.number = number;
    }

    @Override
    public void handleDelivery(
        String consumerTag, Envelope envelope, BasicProperties properties, byte[] body) {
      DeliveryId id = new DeliveryId(number, envelope.getDeliveryTag());
      synchronized (consumer) {
        if (!lanes.containsKey(number)) {
          // The lane has ended, but its channel may stay open for other deliveries.
          consumer.post(() -> answer(this, id.tag(), false));
          return;
        }
        held.put(id.tag(), new Held(properties, body, new AtomicBoolean()));
      }
      String problem = ItemMessages.problem(properties);
      if (problem == null) {
        WorkItem item = new WorkItem(ItemMessages.index(properties), Bytes.wrap(body));
        reportIfOpen(
            this, new QueueEvent.Delivered(new Delivery(id, ItemMessages.uid(properties), item)));
      } else {
        consumer.withLanes(current -> current.setAside(id, problem));
      }
    }

    @Override
    public void handleCancel(String consumerTag) {
      consumer.post(() -> cancelledByBroker(this));
    }
  }
}
