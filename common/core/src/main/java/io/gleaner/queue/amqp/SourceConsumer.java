package io.gleaner.queue.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.MalformedFrameException;
import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.queue.SourceQueue;
import io.gleaner.queue.SourceQueue.Message;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of a user's queue, on a connection of its own. RabbitMQ limits only the number of
 * unacknowledged messages. To limit their bytes too, deliveries are handled on the thread that
 * reads the socket, which waits while the buffer is full.
 */
final class SourceConsumer implements SourceQueue.Subscription {
  private static final int MAX_BUFFERED_BYTES = 8 << 20;
  private static final String TAG = "gleaner-intake-";

  private final Channel channel;
  private final String queue;
  private final LargeBodyFilter largeBodies;
  private final Receiver receiver;
  private final Function<Exception, GleanerException> failures;

  private List<Message> buffer = new ArrayList<>();
  private long bufferedBytes;
  private boolean cancelled;
  private boolean discarding;

  /** Whether the caller waits for a reply, and so cannot make room in the buffer. */
  private boolean awaitsReply;

  /** RabbitMQ counts old deliveries against a tag that is used again, so each has a number. */
  private int consumers;

  private @Nullable Exception failure;

  private SourceConsumer(
      Channel channel,
      String queue,
      LargeBodyFilter largeBodies,
      Function<Exception, GleanerException> failures) {
    this.channel = channel;
    this.queue = queue;
    this.largeBodies = largeBodies;
    this.failures = failures;
    this.receiver = new Receiver();
  }

  static SourceConsumer start(
      AmqpConnections shared,
      String queue,
      int window,
      SourceQueue.Overflow overflow,
      Function<Exception, GleanerException> failures) {
    LargeBodyFilter largeBodies = new LargeBodyFilter(overflow);
    ConnectionFactory factory = largeBodies.newFactory();
    factory.setSharedExecutor(new SameThread());
    Connection connection = shared.through(factory).open("intake");
    try {
      Channel channel = AmqpConnections.channel(connection);
      SourceConsumer consumer = new SourceConsumer(channel, queue, largeBodies, failures);
      // A quorum queue may deliver a few more messages after it has confirmed the cancellation.
      channel.setDefaultConsumer(consumer.receiver);
      channel.addShutdownListener(consumer::fail);
      consumer.resume(window);
      return consumer;
    } catch (IOException | RuntimeException e) {
      connection.abort(AmqpSourceQueue.ABORT_MILLIS);
      throw e instanceof GleanerException known ? known : failures.apply(e);
    }
  }

  @Override
  public void resume(int window) {
    consumers++;
    noteResuming(true);
    try {
      channel.basicQos(window);
      channel.basicConsume(queue, false, TAG + consumers, receiver);
    } catch (IOException | ShutdownSignalException e) {
      throw translate(e);
    } finally {
      noteResuming(false);
    }
  }

  private synchronized void noteResuming(boolean begins) {
    cancelled = false;
    awaitsReply = begins;
    notifyAll();
  }

  private GleanerException translate(Exception error) {
    ShutdownSignalException closed = channel.getConnection().getCloseReason();
    Throwable cause = closed == null ? null : closed.getCause();
    if (cause instanceof GleanerException ofLargeBody) {
      return ofLargeBody;
    }
    return cause != null && isParseError(cause)
        ? new SourceQueue.UnreadableMessageException(
            queue, GleanerException.rootMessage(cause), cause)
        : failures.apply(error);
  }

  /**
   * Returns whether the client has given up its connection because of what it was sent. A field
   * that is cut short gives the same exception as a closed socket, so only its origin tells.
   */
  private static boolean isParseError(Throwable cause) {
    if (cause instanceof MalformedFrameException) {
      return true;
    }
    return Arrays.stream(cause.getStackTrace())
        .map(StackTraceElement::getClassName)
        .anyMatch(name -> name.endsWith(".CommandAssembler") || name.endsWith(".ValueReader"));
  }

  @Override
  public synchronized List<Message> poll(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      for (long left = timeout.toNanos();
          buffer.isEmpty() && failure == null && !cancelled && left > 0;
          left = deadline - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(e);
    }
    if (failure != null) {
      throw translate(failure);
    }
    List<Message> arrived = buffer;
    buffer = new ArrayList<>();
    bufferedBytes = 0;
    notifyAll();
    return arrived;
  }

  private synchronized void add(Message message) {
    try {
      while (bufferedBytes >= MAX_BUFFERED_BYTES && !discarding && !awaitsReply) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(e);
    }
    if (!discarding) {
      buffer.add(message);
      bufferedBytes += message.size();
      if (buffer.size() == 1) {
        notifyAll();
      }
    }
  }

  private synchronized void fail(Exception error) {
    if (failure == null) {
      failure = error;
    }
    discardFurtherMessages();
  }

  private synchronized void discardFurtherMessages() {
    discarding = true;
    notifyAll();
  }

  private synchronized void noteCancelled() {
    cancelled = true;
    notifyAll();
  }

  @Override
  public void acknowledgeThrough(Message last) {
    try {
      channel.basicAck(last.tag(), true);
    } catch (IOException | ShutdownSignalException e) {
      throw translate(e);
    }
  }

  /** The answer may be behind messages for which the caller has yet to make room. */
  @Override
  public void cancel() {
    String tag = TAG + consumers;
    DaemonThreads.start(
        "intake-cancel",
        () -> {
          try {
            channel.basicCancel(tag);
            noteCancelled();
          } catch (IOException | ShutdownSignalException e) {
            fail(e);
          }
        });
  }

  @Override
  public synchronized boolean isDrained() {
    return cancelled && buffer.isEmpty();
  }

  @Override
  public void finish() {
    discardFurtherMessages();
    try {
      channel.close();
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw translate(e);
    }
  }

  @Override
  public void close() {
    discardFurtherMessages();
    channel.getConnection().abort(AmqpSourceQueue.ABORT_MILLIS);
  }

  private final class Receiver extends DefaultConsumer {
    Receiver() {
      super(channel);
    }

    @Override
    public void handleDelivery(
        String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      add(SourceMessages.of(envelope, properties, body, largeBodies.take()));
    }

    @Override
    public void handleCancel(String tag) {
      fail(new IOException("the broker has cancelled the consumer"));
    }
  }

  /** Runs each task on the thread that submits it. */
  private static final class SameThread extends AbstractExecutorService {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
