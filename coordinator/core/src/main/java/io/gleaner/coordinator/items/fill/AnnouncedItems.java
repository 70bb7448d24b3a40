package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.item.WorkItem;
import io.gleaner.jvm.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the length and the checksum of the items that are about to be published, before any of
 * them is. The high-water mark lags behind the queue, so only this record lets the next filler
 * compare every item that may have run.
 *
 * <p>A record costs a round trip, so items that come quickly are held back and share one. A thread
 * of its own releases them when the input pauses. The listeners are never called concurrently.
 */
public final class AnnouncedItems implements AutoCloseable {
  private static final String STREAM = "fill/announced";
  private static final int MAX_HELD_ITEMS = 32_768;
  private static final long MAX_HELD_BYTES = 4 << 20;
  private static final long MAX_HELD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** How long the input must pause before the items that are held back are released. */
  private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final JobSession session;
  private final ItemDigest read;
  private final ObjLongConsumer<WorkItem> publisher;
  private final Runnable whenIdle;
  private final long recordedEarlier;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final List<WorkItem> held = new ArrayList<>();
  private final long[] heldChecksums = new long[MAX_HELD_ITEMS];
  private final Thread watcher;
  private long heldBytes;
  private long releasedAt = System.nanoTime() - MAX_HELD_NANOS;
  private volatile boolean closed;
  private @Nullable RuntimeException failure;

  /**
   * Begins a pass over the input.
   *
   * @param read the digest of the items that come before the first one to be added
   * @param publisher gets each item once the record covers it, with the checksum of the input up to
   *     and including that item
   * @param whenIdle is called when all items are released, and the input has paused for a while
   */
  AnnouncedItems(
      JobSession session, ItemDigest read, ObjLongConsumer<WorkItem> publisher, Runnable whenIdle) {
    this.session = session;
    this.read = read;
    this.publisher = publisher;
    this.whenIdle = whenIdle;
    this.recordedEarlier = orLater(session, new HighWaterMark(0, "")).items();
    this.watcher = DaemonThreads.start("filler-pauses", this::watch);
  }

  /** Returns the record of an unsealed Job if it covers more items than its mark, or the mark. */
  public static HighWaterMark orLater(JobSession session, HighWaterMark mark) {
    String[] words = session.readNote(STREAM).split(" ", -1);
    return words.length == 2 && Long.parseLong(words[0]) > mark.items()
        ? new HighWaterMark(Long.parseLong(words[0]), words[1])
        : mark;
  }

  /** Adds the next item. Throws what a listener has thrown, on whichever thread. */
  void add(WorkItem item) {
    acquire();
    try {
      throwFailure();
      if (held.isEmpty()) {
        changed.signal();
      }
      read.add(item.body());
      heldChecksums[held.size()] = read.checksum();
      held.add(item);
      heldBytes += item.body().size();
      if (held.size() >= MAX_HELD_ITEMS
          || heldBytes >= MAX_HELD_BYTES
          || System.nanoTime() - releasedAt >= MAX_HELD_NANOS) {
        release();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Releases the remaining items. No listener is called afterwards. */
  void finish() {
    close();
    throwFailure();
    release();
  }

  private void throwFailure() {
    if (failure != null) {
      throw failure;
    }
  }

  private void release() {
    try {
      if (!held.isEmpty() && read.count() > recordedEarlier) {
        HighWaterMark all = read.mark();
        session.writeNote(STREAM, all.items() + " " + all.digest());
      }
      for (int i = 0; i < held.size(); i++) {
        publisher.accept(held.get(i), heldChecksums[i]);
      }
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    }
    held.clear();
    heldBytes = 0;
    releasedAt = System.nanoTime();
  }

  private void watch() {
    lock.lock();
    try {
      for (long seen = -1; !closed && failure == null; ) {
        if (read.count() != seen) {
          seen = read.count();
          changed.awaitNanos(held.isEmpty() ? IDLE_NANOS : LINGER_NANOS);
        } else if (!held.isEmpty()) {
          release();
          seen = -1;
        } else {
          whenIdle.run();
          changed.await();
        }
      }
    } catch (InterruptedException e) {
      failure = new StoppedException();
    } catch (RuntimeException e) {
      failure = e;
    } finally {
      lock.unlock();
    }
  }

  /** The watcher may be waiting for the broker with the lock, so it shares an interrupt. */
  private void acquire() {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      closed = true;
      watcher.interrupt();
      Thread.currentThread().interrupt();
      throw new StoppedException();
    }
  }

  /** Waits until no listener is being called, and drops the items that are still held back. */
  @Override
  public void close() {
    closed = true;
    acquire();
    try {
      changed.signal();
    } finally {
      lock.unlock();
    }
  }
}
