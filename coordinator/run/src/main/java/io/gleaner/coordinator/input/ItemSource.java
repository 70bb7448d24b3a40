package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import java.util.List;
import java.util.OptionalLong;

/** Items that can be read more than once: what a run resumes and republishes from. */
public interface ItemSource extends AutoCloseable {
  /** All items, from the first one on. The caller closes it. */
  ItemCursor items();

  /** How many items there are, once it is known: when somebody has seen the end. */
  OptionalLong total();

  /** Makes sure that what was read can be read again, even after a power cut. */
  default void sync() {}

  @Override
  default void close() {}

  /** Items that somebody has listed, each as it stands. */
  static ItemSource of(List<String> items) {
    List<Bytes> values = items.stream().map(Bytes::utf8).toList();
    ItemCut cut = new ItemCut(ItemFormat.LINES, Integer.MAX_VALUE);
    return new Combinations(List.of(new ValueSource.Arguments(values, false)), cut, false);
  }
}
