package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.WorkItem;
import java.util.function.Consumer;

/** An input that must be sorted before its items can be read in the order of their starts. */
public interface SortableItems extends ItemSource {
  /**
   * Reads the whole input and stores its order, unless the order of these items is stored already.
   * Returns the input's length and checksum, or throws a configuration error if an item has no
   * weight.
   *
   * @param accepted how many items the Job has already; their files need not exist any more
   * @param seen receives each item as it is read
   */
  HighWaterMark sort(long accepted, StopToken stop, Consumer<WorkItem> seen);
}
