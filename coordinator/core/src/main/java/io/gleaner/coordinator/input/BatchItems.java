package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Items whose columns are the values of several rows, as a {@link Batching} prescribes. */
final class BatchItems implements ItemCursor {
  private final ItemCursor rows;
  private final boolean rowsHaveColumns;
  private final String name;
  private final ItemCut cut;
  private final Deque<Bytes> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private long index;

  /** The size of the last batches; 0 until the end of the input has been reached. */
  private int finalSize;

  BatchItems(ItemCursor rows, boolean rowsHaveColumns, String name, ItemCut cut) {
    this.rows = rows;
    this.rowsHaveColumns = rowsHaveColumns;
    this.name = name;
    this.cut = cut;
  }

  @Override
  public @Nullable WorkItem next() {
    int size = Math.min(nextSize(), waiting.size());
    if (size == 0) {
      return null;
    }
    List<Bytes> values = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      Bytes row = waiting.remove();
      waitingBytes -= cut.batching().commandBytes(row);
      values.addAll(rowsHaveColumns ? Columns.of(row).values() : List.of(row));
    }
    return cut.item(index++, new Columns(List.of(), values).item(), "several values of " + name);
  }

  /** Reads rows until a batch is full or the input ends, and returns how many of them to take. */
  private int nextSize() {
    Batching batching = cut.batching();
    while (finalSize == 0) {
      if (waiting.size() == batching.maxRows()) {
        return waiting.size();
      }
      WorkItem row = rows.next();
      if (row == null) {
        finalSize = Math.max(1, (waiting.size() + batching.slots() - 1) / batching.slots());
      } else {
        waiting.add(row.body());
        waitingBytes += batching.commandBytes(row.body());
        if (waitingBytes > Batching.MAX_COMMAND_BYTES && waiting.size() > 1) {
          return waiting.size() - 1;
        }
      }
    }
    return finalSize;
  }
}
