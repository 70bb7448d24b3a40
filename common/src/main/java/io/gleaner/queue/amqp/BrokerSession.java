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
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lanes of one connection. Only deliveries come from other threads than the adapter's. */
final class BrokerSession implements Lanes {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSession.class);

  final Connection connection;
  private final AmqpItemConsumer consumer;
  private final AmqpConnections connections;
  private final String queue;
  private final Map<Integer, Lane> lanes = new ConcurrentHashMap<>();

  BrokerSession(AmqpItemConsumer consumer, Connection connection) {
    this.consumer = consumer;
    this.connections = consumer.connections;
    this.connection = connection;
    this.queue = connections.queues().items();
  }

  void end() {
    lanes.clear();
  }

  @Override
  public void open(int number, int credit) {
    if (lanes.containsKey(number)) {
      LOG.error("Lane {} is open already; lane numbers are never used twice.", number);
      return;
    }
    try {
      Channel channel = AmqpConnections.channel(connection);
      Lane lane = new Lane(number, channel);
      lanes.put(number, lane);
      channel.addShutdownListener(cause -> consumer.post(() -> channelClosed(lane, cause)));
      channel.basicQos(credit, false);
      channel.basicConsume(queue, false, tag(number), false, false, Map.of(), lane);
      consumer.found();
      consumer.lanes.worked();
    } catch (IOException | ShutdownSignalException e) {
      lanes.remove(number);
      if (!abandoned(e)) {
        if (AmqpErrors.forbids(e) && consumer.lanes.counts()) {
          String what = "consume from the queue " + queue;
          consumer.refused(AmqpErrors.forbidden(connections.address(), "read", what, e));
        }
        consumer.lost(List.of(number), refusal("consume from", e));
      }
    }
  }

  @Override
  public void cancel(int number) {
    Lane lane = lanes.get(number);
    if (lane != null) {
      try {
        // The library refuses a tag that it does not know: of a consumer that the broker has
        // cancelled.
        lane.getChannel().basicCancel(tag(number));
      } catch (IOException | ShutdownSignalException e) {
        // If the channel is gone its shutdown listener tells.
        abandoned(e);
      }
    }
  }

  @Override
  public void close(int number) {
    Lane lane = lanes.remove(number);
    if (lane != null) {
      abort(lane.getChannel());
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
        connections.queues().foreign(),
        message ->
            List.of(new Copy(ItemMessages.setAside(message.properties(), why), message.body())),
        "A message of the queue %s was set aside: %s.".formatted(queue, why));
  }

  @Override
  public void unpack(DeliveryId delivery, List<WorkItem> items) {
    move(
        delivery,
        queue,
        message -> {
          String uid = ItemMessages.uid(message.properties());
          return items.stream().map(item -> Copy.of(uid, item)).toList();
        },
        "");
  }

  private void move(
      DeliveryId delivery, String to, Function<Held, List<Copy>> copies, String sentence) {
    Lane lane = lanes.get(delivery.lane());
    Held message = lane == null ? null : lane.held.get(delivery.tag());
    if (lane != null && message != null && !message.moving().getAndSet(true)) {
      tellOf(lane, new QueueEvent.SettingAside(delivery));
      consumer.mover.move(
          to,
          copies.apply(message),
          () -> lane.held.containsKey(delivery.tag()) && lane.getChannel().isOpen(),
          () ->
              consumer.post(
                  () -> {
                    acknowledge(delivery);
                    consumer.tell(new QueueEvent.Settled(delivery, sentence));
                  }));
    }
  }

  private void settle(DeliveryId delivery, boolean done) {
    Lane lane = lanes.get(delivery.lane());
    // To settle a tag twice would close the channel.
    if (lane != null && lane.held.remove(delivery.tag()) != null) {
      try {
        if (done) {
          lane.getChannel().basicAck(delivery.tag(), false);
        } else {
          lane.getChannel().basicNack(delivery.tag(), false, true);
        }
      } catch (IOException | ShutdownSignalException e) {
        // The delivery goes back to the queue with its channel, and the shutdown listeners tell.
        LOG.debug("lane {} could not settle a delivery", lane.number, e);
      }
    }
  }

  /** A queue that is deleted while it has no leader cancels nobody: its successor has none. */
  void look() {
    try {
      for (Lane lane : lanes.values()) {
        if (lane.held.isEmpty() && lane.getChannel().consumerCount(queue) == 0) {
          cancelledByBroker(lane);
        }
      }
    } catch (IOException | ShutdownSignalException e) {
      abandoned(e);
    }
  }

  /** The broker cancelled the consumer. Its channel goes too: so the queue has all again. */
  private void cancelledByBroker(Lane lane) {
    if (lanes.remove(lane.number, lane)) {
      abort(lane.getChannel());
      String why =
          ("The broker cancelled the consumer of lane %s: the queue %s was deleted or moved, or a"
                  + " message was held for longer than the consumer timeout.")
              .formatted(lane.number, queue);
      consumer.tell(new QueueEvent.LaneLost(lane.number, why));
    }
  }

  private void channelClosed(Lane lane, ShutdownSignalException cause) {
    // A connection's loss is told once, for all lanes; and open() has removed a lane that never
    // consumed.
    if (!cause.isHardError() && lanes.remove(lane.number, lane)) {
      String why = refusal("go on consuming from", cause);
      consumer.tell(new QueueEvent.LaneLost(lane.number, why));
    }
  }

  /** Unless the lane has ended: what the client library had queued may come later. */
  private void tellOf(Lane lane, QueueEvent event) {
    synchronized (consumer) {
      if (lanes.containsKey(lane.number)) {
        consumer.tell(event);
      }
    }
  }

  /** A method that timed out leaves the channel in no known state: then the connection must go. */
  private boolean abandoned(Exception cause) {
    if (cause instanceof ChannelContinuationTimeoutException && connection.isOpen()) {
      LOG.warn("The queue {} does not answer; reconnecting.", queue);
      connection.abort(1_000);
    }
    return !connection.isOpen();
  }

  private static void abort(Channel channel) {
    try {
      channel.abort();
    } catch (IOException | ShutdownSignalException e) {
      LOG.debug("closing a channel", e);
    }
  }

  private String tag(int lane) {
    return connections.id() + "-" + lane;
  }

  private String refusal(String what, Exception cause) {
    return "The broker does not let the worker %s %s the queue %s: %s."
        .formatted(connections.id(), what, queue, AmqpErrors.reason(cause));
  }

  /** A delivery that is not settled, with what is needed to set it aside, once. */
  @SuppressWarnings("ArrayRecordComponent") // never compared by content
  private record Held(BasicProperties properties, byte[] body, AtomicBoolean moving) {}

  /** A consumer on a channel of its own. The client library's threads tell it of deliveries. */
  private final class Lane extends DefaultConsumer {
    private final int number;

    /** By delivery tag. */
    private final Map<Long, Held> held = new ConcurrentHashMap<>();

    Lane(int number, Channel channel) {
      super(channel);
      this.number = number;
    }

    @Override
    public void handleDelivery(
        String consumerTag, Envelope envelope, BasicProperties properties, byte[] body) {
      DeliveryId id = new DeliveryId(number, envelope.getDeliveryTag());
      held.put(id.tag(), new Held(properties, body, new AtomicBoolean()));
      String wrong = ItemMessages.wrong(properties);
      if (wrong == null) {
        WorkItem item = new WorkItem(ItemMessages.index(properties), Bytes.wrap(body));
        tellOf(
            this, new QueueEvent.Delivered(new Delivery(id, ItemMessages.uid(properties), item)));
      } else {
        consumer.withLanes(current -> current.setAside(id, wrong));
      }
    }

    @Override
    public void handleCancel(String consumerTag) {
      consumer.post(() -> cancelledByBroker(this));
    }
  }
}
