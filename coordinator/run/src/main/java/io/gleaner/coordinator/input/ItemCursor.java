package io.gleaner.coordinator.input;

import io.gleaner.item.WorkItem;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Iterates over a sequence of items. Not thread-safe. */
public interface ItemCursor extends AutoCloseable {
  /**
   * Returns the next item, waiting for it if necessary, or null at the end. Throws if the input is
   * invalid.
   */
  @Nullable WorkItem next();

  /** Returns a view that shows each item to a listener. Closing it does not close this cursor. */
  default ItemCursor watchedBy(Consumer<WorkItem> listener) {
    return () -> {
      WorkItem item = next();
      if (item != null) {
        listener.accept(item);
      }
      return item;
    };
  }

  @Override
  default void close() {}
}
