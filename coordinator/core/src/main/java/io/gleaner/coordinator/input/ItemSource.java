package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemNeeds;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Items that can be read more than once, so that a run can resume and publish lost items again. */
public interface ItemSource extends AutoCloseable {
  /** Returns a cursor over all items from the first one. The caller closes it. */
  ItemCursor items();

  /**
   * Returns a faster cursor than {@link #items}, whose items survive a kill of this process only
   * after {@link #flush}.
   */
  default ItemCursor bufferedItems() {
    return items();
  }

  /**
   * Returns a cursor over all items in the order in which they are published. They keep the indexes
   * that they have in the input.
   */
  default ItemCursor inStartOrder() {
    return items();
  }

  /**
   * Makes the items read so far survive a kill. Any thread may call this, even while a cursor waits
   * for input.
   */
  default void flush() {}

  /**
   * Reads what each item says that it needs, and returns any warnings. Throws a configuration error
   * for the values that cannot be read.
   */
  default List<String> check(ItemNeeds needs) {
    return check(needs, item -> {});
  }

  /**
   * Checks what each item needs. If that reads the items, it also applies {@code otherCell} to
   * each, and reports all errors together.
   */
  default List<String> check(ItemNeeds needs, Consumer<WorkItem> otherCell) {
    if (!needs.isPerItem()) {
      return List.of();
    }
    try (ItemCursor cursor = items()) {
      return needs.check(cursor::next, otherCell);
    }
  }

  /** Returns the number of items, once the end of the input has been read. */
  OptionalLong total();

  /**
   * Forgets what was copied from an input that the Job has refused, so that it cannot keep out the
   * right one. The source can only be closed afterwards.
   */
  default void reject() {}

  /** Makes the items read so far durable, so that they can be read again after a power cut. */
  default void sync() {}

  @Override
  default void close() {}

  /** Returns a source with exactly these items. */
  static ItemSource of(List<String> items) {
    List<Bytes> values = items.stream().map(Bytes::utf8).toList();
    ItemCut cut = new ItemCut(ItemFormat.LINES, Integer.MAX_VALUE);
    return new Combinations(List.of(new ValueSource.Arguments(values, false)), cut, false);
  }
}
