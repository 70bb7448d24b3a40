package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemInputs;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of the items that a list has had so far. It reads the list only when it is asked,
 * which a Job whose outputs are all new never does. Thread-safe.
 */
public final class ListedInputs implements AutoCloseable {
  private final ItemSource list;
  private final LongSupplier available;
  private final @Nullable ItemInputs inputs;
  private final PathKeys keys = new PathKeys();

  /** For each input, the first item that reads it, and then one with other work if there is any. */
  private final List<FingerprintIndex> readers =
      List.of(new FingerprintIndex(), new FingerprintIndex());

  private final LongColumn identities = new LongColumn();
  private @Nullable ItemCursor cursor;
  private int count;
  private boolean closed;

  /**
   * Creates the index without reading the list.
   *
   * @param available how many items can be read without waiting for the list's producer
   * @param inputs is null if the command is unknown. The item itself is then taken for its input.
   */
  public ListedInputs(ItemSource list, LongSupplier available, @Nullable ItemInputs inputs) {
    this.list = list;
    this.available = available;
    this.inputs = inputs;
  }

  /** Returns whether a path is the input of an item that does other work than the given one. */
  synchronized boolean isInputOfOther(Path path, Bytes item) {
    readOn();
    long key = keys.of(path);
    long identity = OutputOwners.identity(inputs, item);
    return readers.stream()
        .map(index -> index.peek(key))
        .anyMatch(row -> row != FingerprintIndex.ABSENT && identities.get(row) != identity);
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
      add(item);
    }
  }

  private void add(WorkItem item) {
    long identity = OutputOwners.identity(inputs, item.body());
    identities.set(count, identity);
    for (Bytes name : inputs == null ? asName(item.body()) : inputs.names(item)) {
      long key = keys.of(RawPath.of(name));
      int first = readers.get(0).peek(key);
      if (first == FingerprintIndex.ABSENT) {
        readers.get(0).add(key, count);
      } else if (identities.get(first) != identity
          && readers.get(1).peek(key) == FingerprintIndex.ABSENT) {
        readers.get(1).add(key, count);
      }
    }
  }

  private static List<Bytes> asName(Bytes item) {
    return Stream.of(item).filter(ItemInputs::mayBePath).toList();
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (cursor != null) {
      cursor.close();
    }
  }
}
