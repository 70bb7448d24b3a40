package io.gleaner.coordinator.input;

import io.gleaner.item.WorkItem;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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

  /** Returns a view that runs the given action instead of closing this cursor. */
  default ItemCursor closing(Runnable action) {
    ItemCursor items = this;
    return new ItemCursor() {
      @Override
      public @Nullable WorkItem next() {
        return items.next();
      }

      @Override
      public void close() {
        action.run();
      }
    };
  }

  /** Returns a view of the changed items. Closing it does not close this cursor. */
  default ItemCursor map(UnaryOperator<WorkItem> change) {
    return () -> {
      WorkItem item = next();
      return item == null ? null : change.apply(item);
    };
  }

  /** Reads all remaining items, for the sake of what reading them does. */
  default void drain() {
    while (next() != null) {
      // The items themselves are not needed.
    }
  }

  @Override
  default void close() {}
}
