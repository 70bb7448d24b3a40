package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemInputs;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of the items that a list has had so far. It reads the list only when it is asked,
 * which a Job whose outputs are all new never does. Thread-safe.
 */
public final class ListedInputs implements AutoCloseable {
  private final ItemSource list;
  private final LongSupplier available;
  private final InputIndex index;
  private @Nullable ItemCursor cursor;
  private int count;
  private boolean isWhole;
  private boolean closed;

  /**
   * Creates the index without reading the list.
   *
   * @param available how many items can be read without waiting for the list's producer
   * @param inputs is null if the command is unknown. The item and its cells are then its inputs.
   */
  public ListedInputs(ItemSource list, LongSupplier available, @Nullable ItemInputs inputs) {
    this.list = list;
    this.available = available;
    this.index = new InputIndex(inputs);
  }

  /** Returns whether a path is the input of an item that does other work than the given one. */
  synchronized boolean isInputOfOther(Path path, Bytes item) {
    readOn();
    return index.isInputOfOther(path, item);
  }

  /** Returns whether the list has ended, and the inputs of all its items are known. */
  synchronized boolean isWhole() {
    if (!isWhole) {
      readOn();
      isWhole = count >= list.total().orElse(Long.MAX_VALUE);
    }
    return isWhole;
  }

  private void readOn() {
    long total = closed ? 0 : available.getAsLong();
    if (count >= total) {
      return;
    }
    list.flush();
    cursor = cursor == null ? list.items() : cursor;
    for (; count < total; count++) {
      WorkItem item = cursor.next();
      if (item == null) {
        return;
      }
      index.add(item);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (cursor != null) {
      cursor.close();
    }
  }
}
