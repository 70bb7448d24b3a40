package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.SmallList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A submitter's list. It is opened, read and closed on the caller's thread, where a transaction may
 * belong, and handed to the filler's thread in batches of a bounded size.
 */
public final class HandedOverItems implements AutoCloseable {
  /**
   * A batch is larger than a {@link SmallList}. It is a multiple of the chunk size, so that a slow
   * list does not leave chunks incomplete.
   */
  private static final int BATCH_ITEMS = 2_048;

  private static final int BATCH_BYTES = 4 << 20;

  private final Supplier<ItemCursor> opener;
  private final boolean canReadAgain;
  private final Optional<List<Bytes>> collection;
  private final boolean isJson;
  private volatile boolean wasOpened;

  /** Used only on the caller's thread. */
  private @Nullable ItemCursor cursor;

  /**
   * Describes a list, without opening it.
   *
   * @param collection the same items, if the caller has given them as a collection
   */
  public HandedOverItems(
      Supplier<ItemCursor> opener,
      boolean canReadAgain,
      Optional<List<Bytes>> collection,
      boolean isJson) {
    this.opener = opener;
    this.canReadAgain = canReadAgain;
    this.collection = collection;
    this.isJson = isJson;
  }

  /** Returns whether the list can be read from its start. */
  boolean canStartOver() {
    return canReadAgain || !wasOpened;
  }

  Optional<List<Bytes>> collection() {
    return collection;
  }

  String fingerprintOf(List<Bytes> items) {
    return ListFingerprint.of(items, isJson);
  }

  static boolean isSmall(List<Bytes> items) {
    return SmallList.fits(items.size(), items.stream().mapToLong(Bytes::size).sum());
  }

  /** Opens the list anew, and reads its first batch. */
  Pass open(BoundedCalls.Call call) {
    return new Pass(call);
  }

  /** One reading of the list, however many cursors it is asked for. */
  final class Pass implements ItemSource, ItemCursor {
    private final BoundedCalls.Call call;
    private final ListFingerprint fingerprint = new ListFingerprint(isJson);
    private final Optional<List<Bytes>> small;
    private Iterator<WorkItem> batch;
    private boolean ended;
    private Runnable whenEnded = () -> {};

    private Pass(BoundedCalls.Call call) {
      this.call = call;
      List<WorkItem> first = call.onCallersThread(() -> read(/* fromStart= */ true));
      small =
          Optional.of(first.stream().map(WorkItem::body).toList()).filter(HandedOverItems::isSmall);
      batch = first.iterator();
    }

    /** Returns the whole list, if it is small. */
    Optional<List<Bytes>> small() {
      return small;
    }

    /** Sets what is run once after the last item. */
    void whenEnded(Runnable action) {
      whenEnded = action;
    }

    /** Returns the fingerprint of the items that {@link #next} has returned. */
    String fingerprint() {
      return fingerprint.text();
    }

    @Override
    public @Nullable WorkItem next() {
      if (!batch.hasNext() && !ended) {
        batch = call.onCallersThread(() -> read(/* fromStart= */ false)).iterator();
        ended = !batch.hasNext();
        if (ended) {
          whenEnded.run();
        }
      }
      if (ended) {
        return null;
      }
      WorkItem item = batch.next();
      fingerprint.add(item.body());
      return item;
    }

    @Override
    public ItemCursor items() {
      return this;
    }

    @Override
    public OptionalLong total() {
      return OptionalLong.empty();
    }

    @Override
    public void close() {}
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
