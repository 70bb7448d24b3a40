package io.gleaner.itemlog;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.util.Arrays;

/**
 * Identifies the attempt to which a log belongs. The index and the token are unique together. The
 * attempt's number is not, because an interrupted attempt does not count and a retried dead letter
 * starts again at 1.
 *
 * @param token the fencing token, which orders the attempts at one item
 * @param number the attempt's number, from 1
 * @param startedAt the start time in milliseconds since the epoch, on the worker's clock
 * @param item the item, which is cut to {@link #MAX_ITEM_BYTES}
 */
public record LoggedAttempt(
    long index, long token, int number, String worker, long startedAt, Bytes item) {
  /** How much of an item is kept. Every record of a log repeats it. */
  public static final int MAX_ITEM_BYTES = 1024;

  /** Cuts the item if it is too long. */
  public LoggedAttempt {
    item = cut(item);
  }

  private static Bytes cut(Bytes item) {
    return item.size() > MAX_ITEM_BYTES
        ? Bytes.wrap(Arrays.copyOf(item.array(), MAX_ITEM_BYTES))
        : item;
  }

  /** Returns true if the attempt's item equals this one, as far as it is kept. */
  public boolean mayHave(Bytes whole) {
    return item.equals(cut(whole));
  }

  /** Returns true if {@link #item} is certainly the whole item. */
  public boolean hasWholeItem() {
    return item.size() < MAX_ITEM_BYTES;
  }

  /** Returns the item with its index. */
  public WorkItem workItem() {
    return new WorkItem(index, item);
  }
}
