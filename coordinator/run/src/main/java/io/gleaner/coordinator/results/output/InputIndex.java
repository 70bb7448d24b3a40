package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemInputs;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out whether any of the items that were added reads a path. Not thread-safe. */
public final class InputIndex {
  private final @Nullable ItemInputs inputs;
  private final PathKeys keys = new PathKeys();

  /** For each input, the first item that reads it, and then one with other work if there is any. */
  private final List<FingerprintIndex> readers =
      List.of(new FingerprintIndex(), new FingerprintIndex());

  private final LongColumn identities = new LongColumn();
  private int count;

  /**
   * Creates an empty index.
   *
   * @param inputs is null if the command is unknown. The item and its cells are then its inputs.
   */
  InputIndex(@Nullable ItemInputs inputs) {
    this.inputs = inputs;
  }

  /** Adds an item. Adding it again does no harm. */
  public void add(WorkItem item) {
    int row = count++;
    long identity = OutputOwners.identity(inputs, item.body());
    identities.set(row, identity);
    for (long key : keysOf(item).toArray()) {
      int first = readers.get(0).peek(key);
      if (first == FingerprintIndex.ABSENT) {
        readers.get(0).add(key, row);
      } else if (identities.get(first) != identity
          && readers.get(1).peek(key) == FingerprintIndex.ABSENT) {
        readers.get(1).add(key, row);
      }
    }
  }

  /** Returns whether a path is the input of an item that does other work than the given one. */
  public boolean isInputOfOther(Path path, Bytes item) {
    long key = keys.of(path);
    long identity = OutputOwners.identity(inputs, item);
    return readers.stream()
        .map(index -> index.peek(key))
        .anyMatch(row -> row != FingerprintIndex.ABSENT && identities.get(row) != identity);
  }

  /** Returns the {@linkplain PathKeys keys} of an item's inputs. */
  public LongStream keysOf(WorkItem item) {
    Stream<Bytes> names =
        inputs == null
            ? Stream.concat(Stream.of(item.body()), Columns.of(item.body()).values().stream())
                .distinct()
                .filter(ItemInputs::mayBePath)
            : inputs.names(item).stream();
    return names.mapToLong(name -> keys.of(RawPath.of(name)));
  }
}
