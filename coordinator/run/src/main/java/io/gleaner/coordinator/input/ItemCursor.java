package io.gleaner.coordinator.input;

import io.gleaner.item.WorkItem;
import org.jspecify.annotations.Nullable;

/** A place in a sequence of items, moving forward. For one thread. */
public interface ItemCursor extends AutoCloseable {
  /** The next item, or null for good; may wait for it. Throws if the input is wrong. */
  @Nullable WorkItem next();

  @Override
  default void close() {}
}
