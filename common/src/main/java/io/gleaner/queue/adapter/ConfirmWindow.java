package io.gleaner.queue.adapter;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which published items the broker has yet to confirm, by the channel's publish sequence numbers
 * (confirm.select: 1, 2, 3, …). The publishing thread reserves and waits; the connection's thread
 * confirms, blocks and fails. After a failure nothing changes any more: a confirm that follows a
 * basic.return is no proof that the item is in a queue.
 */
public final class ConfirmWindow {
  private final int size;
  private final long patienceMillis;

  /** The first index of each message, by its number. */
  private final TreeMap<Long, Long> unconfirmed = new TreeMap<>();

  private long last;
  private long lastIndex = -1;
  private boolean blocked;
  private @Nullable GleanerException failure;

  /** A window of so many messages; it fails if the broker, not blocking, is silent for so long. */
  public ConfirmWindow(int size, long patienceMillis) {
    this.size = size;
    this.patienceMillis = patienceMillis;
  }

  /**
   * Takes the next sequence number for a message with these items; waits while the window is full
   * or the broker blocks publishers, and throws the failure if there is one.
   *
   * @throws IllegalArgumentException if the index is not above the one before
   */
  public synchronized long reserve(List<WorkItem> items) {
    long index = items.get(0).index();
    if (index <= lastIndex) {
      throw new IllegalArgumentException("index " + index + " after " + lastIndex);
    }
    waitWhile(() -> blocked || unconfirmed.size() >= size);
    unconfirmed.put(++last, index);
    lastIndex = items.get(items.size() - 1).index();
    return last;
  }

  /** Waits until everything reserved is confirmed; throws as {@link #reserve} does. */
  public synchronized void awaitAll() {
    waitWhile(() -> !unconfirmed.isEmpty());
  }

  /** Every index below this is confirmed; 0 while nothing was reserved. */
  public synchronized long confirmedBelow() {
    return unconfirmed.isEmpty() ? lastIndex + 1 : unconfirmed.firstEntry().getValue();
  }

  /** The broker's basic.ack: for one number, or for all up to it. */
  public synchronized void confirm(long sequence, boolean multiple) {
    if (failure == null && sequence <= last) {
      unconfirmed.subMap(multiple ? 0 : sequence, sequence + 1).clear();
      notifyAll();
    }
  }

  /** The broker's connection.blocked and connection.unblocked. */
  public synchronized void block(boolean now) {
    blocked = now;
    notifyAll();
  }

  /** Ends the window: whoever waits, and whoever comes, gets this failure. The first one stays. */
  public synchronized void fail(GleanerException why) {
    if (failure == null) {
      failure = why;
    }
    notifyAll();
  }

  private void waitWhile(BooleanSupplier busy) {
    try {
      while (failure == null && busy.getAsBoolean()) {
        long since = System.nanoTime();
        wait(patienceMillis);
        if (!blocked && (System.nanoTime() - since) / 1_000_000 >= patienceMillis) {
          fail(GleanerException.unreachable("The broker confirms no items.", null));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("Publishing was interrupted.", e);
    }
    if (failure != null) {
      throw failure;
    }
  }
}
