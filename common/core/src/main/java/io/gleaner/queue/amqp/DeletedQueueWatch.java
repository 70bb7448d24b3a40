package io.gleaner.queue.amqp;

import com.rabbitmq.client.ShutdownSignalException;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Notices that the queue of a waiting publisher has been deleted. If a quorum queue is deleted
 * while it slows a publisher down, RabbitMQ 3.10 never reads from that connection again, and
 * answers none of its messages. The watch therefore asks on another connection.
 */
final class DeletedQueueWatch implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final AmqpConnections connections;
  private final Supplier<OptionalLong> awaited;
  private final Runnable onDeleted;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final CompletableFuture<Boolean> firstLook = new CompletableFuture<>();

  /**
   * Starts to watch. Both callbacks run on the watch's thread.
   *
   * @param awaited returns the sequence number of the oldest message whose answer is due
   */
  DeletedQueueWatch(
      AmqpConnections connections, Supplier<OptionalLong> awaited, Runnable onDeleted) {
    this.connections = connections;
    this.awaited = awaited;
    this.onDeleted = onDeleted;
    // Most publishers are closed before the first look, and so cost no thread.
    ThreadFactory threads = DaemonThreads.named("gleaner-queue-watch");
    var _ =
        firstLook
            .completeOnTimeout(true, INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(() -> threads.newThread(this::watch).start());
  }

  private void watch() {
    try {
      OptionalLong before;
      do {
        before = awaited.get();
        if (closed.await(INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
          return;
        }
      } while (before.isEmpty() || !before.equals(awaited.get()) || !isDeleted());
      onDeleted.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if the broker does not say. The publisher notices an outage by itself. */
  private boolean isDeleted() {
    try (ConnectionLease lease = connections.lease(ConnectionUse.ADMIN)) {
      lease.openChannel().queueDeclarePassive(connections.queues().items());
      return false;
    } catch (IOException | ShutdownSignalException | GleanerException e) {
      return AmqpErrors.missing(e);
    }
  }

  @Override
  public void close() {
    firstLook.cancel(false);
    closed.countDown();
  }
}
