package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Groups consecutive items into {@link Chunk}s before publishing them. Items are published singly
 * if a chunk would be too large or the input is too slow to fill it. A resumed run may group the
 * items differently; the ledger ensures that no item runs both singly and in a chunk.
 */
final class ChunkingPublisher implements ItemPublisher {
  /**
   * How many items at the start of a Job are published singly, so that a small Job spreads evenly
   * over the workers. The number is lower for small chunk sizes.
   */
  private static final long UNCHUNKED_ITEMS = 1024;

  private static final int MAX_CHUNK_BYTES = 512 << 10;

  /**
   * How long an incomplete chunk waits for more items, at least. It is longer than the filler
   * usually stalls for disk or CPU on a busy machine.
   */
  private static final Duration LINGER = Duration.ofMillis(250);

  private final ItemPublisher publisher;
  private final int size;
  private final List<WorkItem> chunk = new ArrayList<>();
  private final StopSignal closed = new StopSignal();

  private int bytes;
  private @Nullable WorkItem waiting;
  private @Nullable RuntimeException failure;

  private ChunkingPublisher(ItemPublisher publisher, int size) {
    this.publisher = publisher;
    this.size = size;
  }

  /**
   * Wraps a publisher so that it publishes chunks of {@code size} items. Returns it unchanged if
   * the size is 0.
   */
  static ItemPublisher of(ItemPublisher publisher, int size) {
    if (size == 0) {
      return publisher;
    }
    ChunkingPublisher chunking = new ChunkingPublisher(publisher, size);
    Background.repeat("filler-patience", LINGER, chunking.closed, chunking::publishIfStale);
    return chunking;
  }

  @Override
  public synchronized void publish(WorkItem item) {
    throwFailure();
    long index = item.index();
    boolean follows = !chunk.isEmpty() && index == chunk.getLast().index() + 1;
    boolean begins = index >= Math.min(UNCHUNKED_ITEMS, (long) size * size) && index % size == 0;
    if (begins || !follows || bytes + item.body().size() > MAX_CHUNK_BYTES) {
      publishSingly();
    }
    if (chunk.isEmpty() && (!begins || item.body().size() > MAX_CHUNK_BYTES)) {
      publisher.publish(item);
      return;
    }
    chunk.add(item);
    bytes += item.body().size();
    if (chunk.size() == size) {
      publisher.publish(chunk);
      clear();
    }
  }

  @Override
  public void publish(List<WorkItem> whole) {
    whole.forEach(this::publish);
  }

  /** Publishes the items of the incomplete chunk as single messages. */
  private void publishSingly() {
    chunk.forEach(publisher::publish);
    clear();
  }

  private void clear() {
    chunk.clear();
    bytes = 0;
  }

  /**
   * Publishes the incomplete chunk's items singly if it was already waiting at the previous call.
   */
  private synchronized void publishIfStale() {
    WorkItem first = chunk.isEmpty() ? null : chunk.get(0);
    if (first != null && first.equals(waiting) && failure == null) {
      try {
        publishSingly();
      } catch (RuntimeException e) {
        // The next call of publish or flush throws this exception.
        failure = e;
      }
    }
    waiting = first;
  }

  private void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public long confirmedBelow() {
    return publisher.confirmedBelow();
  }

  @Override
  public synchronized void flush() {
    throwFailure();
    publishSingly();
    publisher.flush();
  }

  @Override
  public void close() {
    closed.request();
    publisher.close();
  }
}
