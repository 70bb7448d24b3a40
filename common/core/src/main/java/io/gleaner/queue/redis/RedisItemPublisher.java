package io.gleaner.queue.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.adapter.ConfirmWindow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Publishes items to a Redis stream. It can pause while the stream is large, to limit the memory
 * that Redis uses.
 */
final class RedisItemPublisher implements ItemPublisher {
  /**
   * The maximum number of messages that await a reply at once; {@link #WINDOW_BYTES} limits their
   * size. The window is small because a message's reply timeout starts when it is sent, and a slow
   * disk must first write all earlier messages.
   */
  static final int WINDOW = 100;

  private static final int WINDOW_BYTES = 4 << 20;

  /** Publishing pauses while the unacknowledged messages in the queue exceed this total size. */
  private static final long MAX_QUEUE_BYTES = 128L << 20;

  private static final Executor AFTER_POLL_INTERVAL =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

  private final RedisQueue queue;
  private final String uid;
  private final long maxQueueBytes;
  private final ConfirmWindow window;
  private final AddBatches batches;
  private final Semaphore windowBytes = new Semaphore(WINDOW_BYTES);

  /**
   * True while publishing is paused because the queue is too large. Only the reply callbacks use
   * it, and they run one at a time.
   */
  private boolean full;

  RedisItemPublisher(RedisQueue queue, String uid, int window, boolean awaitsRoom) {
    this.queue = queue;
    this.uid = uid;
    this.batches = new AddBatches(fields -> queue.send("add", fields));
    this.maxQueueBytes = awaitsRoom ? MAX_QUEUE_BYTES : Long.MAX_VALUE;
    this.window = new ConfirmWindow(window, Long.MAX_VALUE);
  }

  @Override
  public void publish(List<WorkItem> items) {
    WorkItem message = Chunk.pack(items);
    int size = Math.min(message.body().size(), WINDOW_BYTES);
    long sequence = window.reserve(items);
    // This cannot block forever, because an overdue reply closes the connection, which fails all
    // pending messages and releases their permits.
    windowBytes.acquireUninterruptibly(size);
    var _ =
        batches
            .add(StreamEntry.fields(uid, message))
            .whenComplete((answer, error) -> {
              windowBytes.release(size);
              if (error != null) {
                window.fail(RedisQueue.translate(error));
                return;
              }
              // All earlier messages are stored too, though their callbacks may run later.
              window.confirm(sequence, true);
              if (!full) {
                blockIfFull((Long) answer.get(0));
              }
            });
  }

  @Override
  public long confirmedBelow() {
    return window.confirmedBelow();
  }

  @Override
  public void flush() {
    window.awaitAll();
  }

  @Override
  public void close() {
    window.fail(GleanerException.unreachable("The publisher was closed.", null));
  }

  private void blockIfFull(long bytes) {
    full = bytes > maxQueueBytes;
    window.block(full);
    if (full) {
      AFTER_POLL_INTERVAL.execute(this::pollSize);
    }
  }

  private void pollSize() {
    var _ =
        queue
            .send("depth", List.of())
            .whenComplete((answer, error) -> {
              if (error == null) {
                blockIfFull((Long) answer.get(2));
              } else {
                window.fail(RedisQueue.translate(error));
              }
            });
  }
}
