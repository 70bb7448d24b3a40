package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.adapter.ConfirmWindow;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Publishes to the default exchange, by the queue's name, on a connection of its own. */
public final class AmqpItemPublisher implements ItemPublisher {
  private static final int WINDOW = 4_000;

  private final BrokerAddress broker;
  private final String queue;
  private final String uid;
  private final PublishingChannel publishing;
  private final ConfirmWindow window;

  /** Set by the connection's thread before the window fails. */
  private volatile boolean refused;

  /**
   * Connects.
   *
   * @param uid the Job's uid, written into every message
   * @param notices hears, from other threads, that the broker blocks publishers, and that it stops
   *     to
   * @throws GleanerException transient if the broker does not answer, configuration if it refuses
   *     us
   */
  public AmqpItemPublisher(AmqpConnections connections, String uid, Consumer<String> notices) {
    this(connections, uid, notices, WINDOW);
  }

  AmqpItemPublisher(
      AmqpConnections connections, String uid, Consumer<String> notices, int unconfirmed) {
    this.broker = connections.address();
    this.queue = connections.queues().items();
    this.uid = uid;
    this.publishing = new PublishingChannel(connections, "publisher", notices);
    this.window = new ConfirmWindow(unconfirmed, connections.factory().getChannelRpcTimeout());
    Channel channel = publishing.channel();
    channel.addConfirmListener(window::confirm, (sequence, multiple) -> refuse());
    channel.addReturnListener(returned -> window.fail(missingQueue()));
    channel.addShutdownListener(cause -> window.fail(lost(cause)));
    channel
        .getConnection()
        .addBlockedListener(reason -> window.block(true), () -> window.block(false));
  }

  @Override
  public void publish(List<WorkItem> items) {
    WorkItem item = Chunk.pack(items);
    try {
      window.reserve(items);
      publishing
          .channel()
          .basicPublish(
              "", queue, true, ItemMessages.properties(uid, item.index()), item.body().array());
    } catch (IOException | ShutdownSignalException e) {
      window.fail(lost(e));
      throw diagnosed(lost(e));
    } catch (GleanerException e) {
      throw diagnosed(e);
    }
  }

  @Override
  public long confirmedBelow() {
    return window.confirmedBelow();
  }

  @Override
  public void flush() {
    try {
      window.awaitAll();
    } catch (GleanerException e) {
      throw diagnosed(e);
    }
  }

  @Override
  public void close() {
    window.fail(GleanerException.unreachable("The publisher was closed.", null));
    publishing.close();
  }

  private void refuse() {
    refused = true;
    window.fail(
        GleanerException.unreachable(
            ("The broker at %s refused an item (basic.nack). If the queue %s is full, a policy"
                    + " gives it a max-length: remove it.")
                .formatted(broker.place(), queue),
            null));
  }

  /**
   * A refusal may mean a missing queue: basic.nack may come before basic.return, and RabbitMQ
   * refuses what was on its way into a queue that is deleted. Only the publishing thread may ask.
   */
  private GleanerException diagnosed(GleanerException failure) {
    try {
      if (refused) {
        publishing.channel().queueDeclarePassive(queue);
      }
      return failure;
    } catch (IOException | ShutdownSignalException e) {
      return AmqpErrors.missing(e) ? missingQueue() : failure;
    }
  }

  private GleanerException missingQueue() {
    return GleanerException.permanent(
        "The queue %s is not there on the broker at %s: it was deleted while items were published."
            .formatted(queue, broker.place()));
  }

  private GleanerException lost(Exception cause) {
    if (AmqpErrors.tooLarge(cause)) {
      return GleanerException.configuration(
          ("The broker at %s takes no item as large as this: %s. Raise max_message_size there, or"
                  + " give the item as the name of a file.")
              .formatted(broker.place(), AmqpErrors.reason(cause)));
    }
    return AmqpErrors.asking(broker, "Publishing to the queue " + queue, cause);
  }
}
