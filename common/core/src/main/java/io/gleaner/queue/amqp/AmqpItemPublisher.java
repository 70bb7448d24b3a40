package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.queue.FullQueuePolicy;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.adapter.ConfirmWindow;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import io.gleaner.queue.amqp.PublishingChannel.UnroutableException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes items to RabbitMQ on a connection that nobody else uses meanwhile, through the default
 * exchange with the queue's name as the routing key. Messages that the broker refuses stay
 * unconfirmed while a second thread publishes them again, so they reach the queue even if the input
 * brings no further item.
 */
public final class AmqpItemPublisher implements ItemPublisher {
  private static final int WINDOW = 4_000;

  /**
   * Limits the total size of the unconfirmed messages, which are kept in memory in case the broker
   * refuses them.
   */
  private static final long MAX_UNCONFIRMED_BYTES = 16L << 20;

  private final AmqpConnections connections;
  private final BrokerAddress broker;
  private final String queue;
  private final String uid;
  private final Notices notices;
  private final PublishingChannel publishing;
  private final ConfirmWindow window;
  private final DeletedQueueWatch watch;

  private volatile Consumer<Boolean> alarmListener = raised -> {};
  private volatile FullQueuePolicy policy = () -> FullQueuePolicy.Action.WAIT;

  /**
   * True once the broker has returned a message because it found no queue for it. This is set
   * before the confirm window is failed.
   */
  private volatile boolean unroutable;

  // The remaining fields are guarded by this. Both maps are keyed by sequence number.
  private final NavigableMap<Long, Copy> unanswered = new TreeMap<>();
  private final NavigableMap<Long, Copy> refused = new TreeMap<>();
  private long unansweredBytes;
  private boolean alarm;
  private boolean closed;
  private @Nullable Thread republisher;

  /**
   * Connects to the broker.
   *
   * @param uid the Job's uid, written into every message
   * @param notices receives messages for the user that say why publishing is waiting; called from
   *     other threads
   * @throws GleanerException a transient error if the broker does not answer, or a configuration
   *     error if it refuses access
   */
  public AmqpItemPublisher(AmqpConnections connections, String uid, Notices notices) {
    this(connections, uid, notices, WINDOW);
  }

  AmqpItemPublisher(AmqpConnections connections, String uid, Notices notices, int unconfirmed) {
    this.connections = connections;
    this.broker = connections.address();
    this.queue = connections.queues().items();
    this.uid = uid;
    this.notices = notices;
    this.publishing = new PublishingChannel(connections, notices);
    this.window = new ConfirmWindow(unconfirmed, connections.factory().getChannelRpcTimeout());
    Channel channel = publishing.channel();
    channel.addConfirmListener(this::onAck, this::onNack);
    channel.addReturnListener(returned -> onUnroutable());
    channel.addShutdownListener(cause -> window.fail(lost(cause)));
    publishing.whenBlocked(reason -> onAlarm(true), () -> onAlarm(false));
    this.watch = new DeletedQueueWatch(connections, this::awaited, this::onQueueDeleted);
  }

  @Override
  public void whenBlocked(Consumer<Boolean> listener) {
    alarmListener = listener;
  }

  @Override
  public void whenFull(FullQueuePolicy next) {
    policy = next;
  }

  @Override
  public void publish(List<WorkItem> items) {
    Copy message = Copy.of(uid, Chunk.pack(items));
    try {
      if (keepsTooManyBytes()) {
        window.awaitAll();
      }
      keep(window.reserve(items), message);
      publishing.channel().basicPublish("", queue, true, message.properties(), message.body());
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
    synchronized (this) {
      closed = true;
      if (alarm) {
        alarmListener.accept(false);
      }
      if (republisher != null) {
        republisher.interrupt();
      }
    }
    // The watch also ends the wait for the broker's reply.
    try (watch) {
      publishing.close();
    }
  }

  private synchronized boolean keepsTooManyBytes() {
    return unansweredBytes > MAX_UNCONFIRMED_BYTES;
  }

  private synchronized void keep(long sequence, Copy message) {
    unanswered.put(sequence, message);
    unansweredBytes += message.body().length;
  }

  /**
   * Handles a basic.ack by confirming each message individually, because the range of a multiple
   * ack may include messages that were refused earlier.
   */
  private synchronized void onAck(long sequence, boolean multiple) {
    removeAnswered(sequence, multiple).keySet().forEach(each -> window.confirm(each, false));
  }

  private synchronized void onNack(long sequence, boolean multiple) {
    refused.putAll(removeAnswered(sequence, multiple));
    updateBlocked();
    if (republisher == null && !closed) {
      republisher = DaemonThreads.start("gleaner-republisher", this::republish);
    }
    notifyAll();
  }

  private Map<Long, Copy> removeAnswered(long sequence, boolean multiple) {
    Map<Long, Copy> range = unanswered.subMap(multiple ? 0 : sequence, sequence + 1);
    Map<Long, Copy> answered = new TreeMap<>(range);
    range.clear();
    answered.values().forEach(message -> unansweredBytes -= message.body().length);
    return answered;
  }

  private synchronized void onAlarm(boolean raised) {
    alarm = raised;
    alarmListener.accept(raised);
    updateBlocked();
  }

  private void updateBlocked() {
    window.block(alarm || !refused.isEmpty());
  }

  private void onUnroutable() {
    unroutable = true;
    window.fail(
        GleanerException.unreachable(
            "The broker at %s could not deliver an item to the queue %s."
                .formatted(broker.place(), queue),
            null));
  }

  private synchronized OptionalLong awaited() {
    return alarm || unanswered.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(unanswered.firstKey());
  }

  /** The error is transient, like the timeout that it saves, so a filler recreates the queue. */
  private void onQueueDeleted() {
    window.fail(GleanerException.unreachable(queueWasDeleted(), null));
    publishing.cut();
  }

  private void republish() {
    try (RefusedItems items = new RefusedItems(connections, notices)) {
      while (true) {
        Map<Long, Copy> batch = awaitRefused();
        items.publish(batch.values(), policy);
        onRepublished(batch);
      }
    } catch (InterruptedException e) {
      // The publisher was closed.
    } catch (UnroutableException e) {
      onUnroutable();
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      window.fail(AmqpErrors.missing(e) ? missingQueue() : lost(e));
    } catch (GleanerException e) {
      window.fail(e);
    } catch (RuntimeException e) {
      window.fail(GleanerException.permanent("Publishing failed unexpectedly: " + e, e));
    }
  }

  private synchronized Map<Long, Copy> awaitRefused() throws InterruptedException {
    while (refused.isEmpty() && !closed) {
      wait();
    }
    if (closed) {
      throw new InterruptedException();
    }
    return new TreeMap<>(refused);
  }

  private synchronized void onRepublished(Map<Long, Copy> batch) {
    refused.keySet().removeAll(batch.keySet());
    batch.keySet().forEach(sequence -> window.confirm(sequence, false));
    updateBlocked();
  }

  /**
   * Finds out why a message was unroutable: the queue may be deleted, or only on a node that is
   * down. Only the publishing thread may ask the broker.
   */
  private GleanerException diagnosed(GleanerException failure) {
    try {
      if (unroutable) {
        publishing.channel().queueDeclarePassive(queue);
      }
      return failure;
    } catch (IOException | ShutdownSignalException e) {
      return AmqpErrors.missing(e) ? missingQueue() : lost(e);
    }
  }

  private GleanerException missingQueue() {
    return GleanerException.permanent(queueWasDeleted());
  }

  private String queueWasDeleted() {
    return "The queue %s is not there on the broker at %s: it was deleted while items were published."
        .formatted(queue, broker.place());
  }

  private GleanerException lost(Exception cause) {
    if (AmqpErrors.tooLarge(cause)) {
      return GleanerException.configuration(
          ("The broker at %s takes no item as large as this: %s. Raise the broker's"
                  + " max_message_size, or put the data in a file and use the file's name as the"
                  + " item.")
              .formatted(broker.place(), AmqpErrors.reason(cause)));
    }
    return AmqpErrors.requestFailed(broker, "Publishing to the queue " + queue, cause);
  }
}
