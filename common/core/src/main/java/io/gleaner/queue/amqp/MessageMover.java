package io.gleaner.queue.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.queue.amqp.PublishingChannel.Copy;
import io.gleaner.queue.amqp.PublishingChannel.UnroutableException;
import io.gleaner.reconnect.ExponentialBackoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the messages that replace a delivery which a consumer holds. These are a copy of a
 * foreign message, the unfinished items of a chunk, or the items that a handler found.
 *
 * <p>It handles one delivery at a time, and retries until the broker has confirmed all its
 * replacements. It has its own thread because it blocks. Its channel comes from the consumer's
 * {@link WorkerConnection}.
 */
final class MessageMover implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MessageMover.class);

  /** The pauses between attempts while the queue is full. */
  private static final ExponentialBackoff WHILE_FULL =
      new ExponentialBackoff(Duration.ofMillis(10), Duration.ofMillis(200));

  /** How long an idle mover keeps its channel, and so a connection that others may need. */
  private static final Duration LINGER = Duration.ofMillis(250);

  private final AmqpConnections connections;
  private final String queue;
  private final ExponentialBackoff backoff;
  private final Consumer<GleanerException> refused;
  private final Runnable full;
  private final RefusalCount refusals = new RefusalCount();
  private final Supplier<PublishingChannel> channels;
  private final ScheduledThreadPoolExecutor thread;

  private final LimitedQueueWriter writer;

  /** Closes the channel of an idle mover. It is used only on the mover's thread. */
  private Future<?> idleClosing = CompletableFuture.completedFuture(null);

  private volatile String error = "";

  /**
   * Prepares to publish to one queue. The callbacks are called from the mover's thread.
   *
   * @param channels opens a channel for publishing
   * @param refused receives errors that the user must fix, such as a missing permission
   * @param full runs each time the queue refuses a message because it is full
   */
  MessageMover(
      AmqpConnections connections,
      String queue,
      ExponentialBackoff backoff,
      Supplier<PublishingChannel> channels,
      Consumer<GleanerException> refused,
      Runnable full) {
    this.connections = connections;
    this.queue = queue;
    this.backoff = backoff;
    this.refused = refused;
    this.full = full;
    this.channels = channels;
    this.writer = new LimitedQueueWriter(queue, channels);
    // The thread starts with the first message. Tasks that arrive after close() are discarded.
    ThreadFactory named = DaemonThreads.named("gleaner-mover-" + connections.id());
    this.thread = new ScheduledThreadPoolExecutor(1, named, new ThreadPoolExecutor.DiscardPolicy());
    thread.setRemoveOnCancelPolicy(true);
  }

  /**
   * Schedules the publishing of {@code copies} and returns at once; {@code done} runs when all are
   * confirmed. Publishing stops if {@code stillHeld} becomes false, because the original has then
   * been requeued and will be delivered again.
   */
  void move(Supplier<List<Copy>> copies, BooleanSupplier stillHeld, Runnable done) {
    thread.execute(() -> {
      idleClosing.cancel(false);
      try {
        moveUntilDone(new ArrayDeque<>(copies.get()), stillHeld, done);
        error = "";
      } catch (RuntimeException | Error e) {
        // A scheduled executor would keep the error to itself.
        Thread current = Thread.currentThread();
        current.getUncaughtExceptionHandler().uncaughtException(current, e);
      } finally {
        idleClosing = thread.schedule(writer::close, LINGER.toMillis(), TimeUnit.MILLISECONDS);
        if (thread.isShutdown()) {
          writer.close();
        }
      }
    });
  }

  /** Returns why the messages that are due cannot be published, or an empty text. */
  String error() {
    return error.isEmpty() ? writer.alarm() : error;
  }

  @Override
  public void close() {
    thread.shutdownNow();
    writer.close();
  }

  private void moveUntilDone(Deque<Copy> pending, BooleanSupplier stillHeld, Runnable done) {
    int failures = 0;
    int timesFull = 0;
    while (!thread.isShutdown() && stillHeld.getAsBoolean()) {
      if (pending.isEmpty()) {
        refusals.recordSuccess();
        done.run();
        return;
      }
      try {
        boolean accepted = offer(pending);
        error = "";
        if (accepted) {
          timesFull = 0;
        } else {
          full.run();
          pause(WHILE_FULL, ++timesFull);
        }
      } catch (GleanerException e) {
        if (thread.isShutdown() || !stillHeld.getAsBoolean()) {
          return;
        }
        writer.close();
        error = String.valueOf(e.getMessage());
        failures++;
        if (failures == 1) {
          LOG.warn(
              "A message stays unacknowledged until it can be set aside or unpacked. {}",
              e.getMessage());
        }
        if (e.kind() == ErrorKind.CONFIGURATION && refusals.recordRefusal()) {
          refused.accept(e);
        }
        pause(backoff, failures);
      }
    }
  }

  private static void pause(ExponentialBackoff delays, int consecutiveFailures) {
    LockSupport.parkNanos(
        delays.after(consecutiveFailures, ThreadLocalRandom.current().nextDouble()).toNanos());
  }

  private boolean offer(Deque<Copy> pending) {
    try {
      return offerDeclaring(pending);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      if (!AmqpErrors.forbids(e)) {
        throw AmqpErrors.requestFailed(
            connections.address(), "Publishing to the queue " + queue, e);
      }

      String use =
          "%s in the queue %s through the exchange amq.default"
              .formatted(setsAside() ? "set a message aside" : "unpack a message", queue);
      throw AmqpErrors.forbidden(connections.address(), "write", use, e);
    }
  }

  /** A submitted Job has no queue for foreign messages before it needs one. */
  private boolean offerDeclaring(Deque<Copy> pending) throws IOException, TimeoutException {
    try {
      return writer.offer(pending);
    } catch (UnroutableException e) {
      if (!setsAside() || !connections.submitted()) {
        throw e;
      }
    }
    try (PublishingChannel publishing = channels.get()) {
      Channel channel = publishing.channel();
      BrokerTraits traits = BrokerTraits.of(channel.getConnection().getServerProperties());
      channel.queueDeclare(queue, true, false, false, traits.companionArguments(QueueType.QUORUM));
    }
    return writer.offer(pending);
  }

  private boolean setsAside() {
    return queue.equals(connections.queues().foreign());
  }
}
