package io.gleaner.coordinator.fill;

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
 * Packs items into {@link Chunk}s on their way to the queue. Where they are too large together, or
 * the input does not bring them in time, they go alone. A filler that resumes may make another
 * choice: the ledger sees to it that no item is run by both.
 */
final class ChunkingPublisher implements ItemPublisher {
  /** So many items go alone at first, fewer of tiny chunks: few are best spread one by one. */
  private static final long ALONE = 1024;

  private static final int MOST_BYTES = 512 << 10;

  /** Longer than the filler itself stands still, for a disk or a processor of a busy machine. */
  private static final Duration PATIENCE = Duration.ofMillis(250);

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

  /** Takes over another publisher, to give it chunks of so many items; with 0 it stays as it is. */
  static ItemPublisher of(ItemPublisher publisher, int size) {
    if (size == 0) {
      return publisher;
    }
    ChunkingPublisher chunking = new ChunkingPublisher(publisher, size);
    Background.repeat("filler-patience", PATIENCE, chunking.closed, chunking::hurry);
    return chunking;
  }

  @Override
  public synchronized void publish(WorkItem item) {
    throwFailure();
    long index = item.index();
    boolean follows = !chunk.isEmpty() && index == chunk.get(chunk.size() - 1).index() + 1;
    boolean begins = index >= Math.min(ALONE, (long) size * size) && index % size == 0;
    if (begins || !follows || bytes + item.body().size() > MOST_BYTES) {
      publishAlone();
    }
    if (chunk.isEmpty() && (!begins || item.body().size() > MOST_BYTES)) {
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

  /** What there is of a chunk goes alone. */
  private void publishAlone() {
    chunk.forEach(publisher::publish);
    clear();
  }

  private void clear() {
    chunk.clear();
    bytes = 0;
  }

  /** Sends on what has waited since the last look. */
  private synchronized void hurry() {
    WorkItem first = chunk.isEmpty() ? null : chunk.get(0);
    if (first != null && first.equals(waiting) && failure == null) {
      try {
        publishAlone();
      } catch (RuntimeException e) {
        // Whoever publishes next hears of it.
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
    publishAlone();
    publisher.flush();
  }

  @Override
  public void close() {
    closed.request();
    publisher.close();
  }
}
