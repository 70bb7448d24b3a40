package io.gleaner.queue.adapter;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the published messages that the broker has not confirmed yet, by the channel's publish
 * sequence numbers (1, 2, 3 and so on). The publishing thread reserves numbers and waits, while the
 * connection's thread reports confirms, blocking and failures.
 *
 * <p>Confirms are ignored after a failure, because a confirm that follows a basic.return does not
 * prove that the message is in a queue.
 */
public final class ConfirmWindow {
  private final int size;
  private final long timeoutMillis;

  /** Maps the sequence number of each unconfirmed message to the index of its first item. */
  private final TreeMap<Long, Long> unconfirmed = new TreeMap<>();

  private long last;
  private long lastIndex = -1;
  private boolean blocked;
  private @Nullable GleanerException failure;

  /**
   * Creates a window for at most {@code size} unconfirmed messages. A wait fails if the broker
   * confirms nothing for {@code timeoutMillis}, unless the broker is blocking publishers.
   */
  public ConfirmWindow(int size, long timeoutMillis) {
    this.size = size;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Returns the next sequence number for a message with these items. Waits while the window is full
   * or the broker blocks publishers, and throws if the window has failed.
   */
  public synchronized long reserve(List<WorkItem> items) {
    long index = items.get(0).index();
    waitWhile(() -> blocked || unconfirmed.size() >= size);
    unconfirmed.put(++last, index);
    lastIndex = items.getLast().index();
    return last;
  }

  /** Waits until everything reserved is confirmed; throws as {@link #reserve} does. */
  public synchronized void awaitAll() {
    waitWhile(() -> !unconfirmed.isEmpty());
  }

  /**
   * Returns the index below which every item is confirmed, or 0 if nothing has been reserved yet.
   * It is meaningful only if the indexes ascend.
   */
  public synchronized long confirmedBelow() {
    return unconfirmed.isEmpty() ? lastIndex + 1 : unconfirmed.firstEntry().getValue();
  }

  /**
   * Records a basic.ack for one sequence number or, if {@code multiple} is true, for all numbers up
   * to it.
   */
  public synchronized void confirm(long sequence, boolean multiple) {
    if (failure == null && sequence <= last) {
      unconfirmed.subMap(multiple ? 0 : sequence, sequence + 1).clear();
      notifyAll();
    }
  }

  /**
   * Records whether publishing must wait, as after the broker's connection.blocked and until its
   * connection.unblocked.
   */
  public synchronized void block(boolean now) {
    blocked = now;
    notifyAll();
  }

  /**
   * Fails the window, so that all current and future waits throw this exception. Only the first
   * failure is kept.
   */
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
        wait(timeoutMillis);
        if (!blocked && (System.nanoTime() - since) / 1_000_000 >= timeoutMillis) {
          fail(
              GleanerException.unreachable(
                  "Timed out waiting for the broker to confirm published items.", null));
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
