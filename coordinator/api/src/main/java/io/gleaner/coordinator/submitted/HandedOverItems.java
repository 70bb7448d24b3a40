package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.WorkItem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A submitter's list. It is opened, read and closed on the caller's thread, where a transaction may
 * belong, and handed to the filler's thread in batches of a bounded size.
 */
public final class HandedOverItems implements AutoCloseable {
  /** A multiple of the chunk size, so that a slow list does not leave chunks incomplete. */
  private static final int BATCH_ITEMS = 2_048;

  private static final int BATCH_BYTES = 4 << 20;

  private final Supplier<ItemCursor> opener;
  private final boolean canReadAgain;
  private volatile boolean wasOpened;

  /** Used only on the caller's thread. */
  private @Nullable ItemCursor cursor;

  /** Describes a list, without opening it. */
  public HandedOverItems(Supplier<ItemCursor> opener, boolean canReadAgain) {
    this.opener = opener;
    this.canReadAgain = canReadAgain;
  }

  /** Returns whether the list can be read from its start. */
  boolean canStartOver() {
    return canReadAgain || !wasOpened;
  }

  /** Returns a source that reads the list once, however many cursors it is asked for. */
  ItemSource source(BoundedCalls.Call call) {
    ItemCursor once =
        new ItemCursor() {
          private Iterator<WorkItem> batch = Collections.emptyIterator();
          private boolean begun;
          private boolean ended;

          @Override
          public @Nullable WorkItem next() {
            if (!batch.hasNext() && !ended) {
              boolean fromStart = !begun;
              begun = true;
              batch = call.onCallersThread(() -> read(fromStart)).iterator();
              ended = !batch.hasNext();
            }
            return ended ? null : batch.next();
          }
        };
    return new ItemSource() {
      @Override
      public ItemCursor items() {
        return once;
      }

      @Override
      public OptionalLong total() {
        return OptionalLong.empty();
      }
    };
  }

  private List<WorkItem> read(boolean fromStart) {
    if (fromStart) {
      close();
      wasOpened = true;
      cursor = opener.get();
    }
    List<WorkItem> batch = new ArrayList<>();
    long bytes = 0;
    while (cursor != null && batch.size() < BATCH_ITEMS && bytes < BATCH_BYTES) {
      WorkItem item = cursor.next();
      if (item == null) {
        close();
      } else {
        batch.add(item);
        bytes += item.body().size();
      }
    }
    return batch;
  }

  /** Closes the list if it is open. Only the caller's thread may call this. */
  @Override
  public void close() {
    try (ItemCursor open = cursor) {
      cursor = null;
    }
  }
}
