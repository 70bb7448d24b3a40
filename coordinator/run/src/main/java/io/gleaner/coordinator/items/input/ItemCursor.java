package io.gleaner.coordinator.items.input;

import io.gleaner.item.WorkItem;
import org.jspecify.annotations.Nullable;

/** Iterates over a sequence of items. Not thread-safe. */
public interface ItemCursor extends AutoCloseable {
  /**
   * Returns the next item, waiting for it if necessary, or null at the end. Throws if the input is
   * invalid.
   */
  @Nullable WorkItem next();

  @Override
  default void close() {}
}
