package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.policy.StartOrder;
import java.util.Optional;

/** What a {@link Filler} keeps on disk, so that a later one can go on where it has stopped. */
public interface FillRecords {
  /** Returns the length and checksum of a refreshed Job's list, which are known in advance. */
  Optional<HighWaterMark> plannedList();

  /** Returns whether the queue may lack items that are below the high-water mark. */
  boolean mayMissItems();

  /** Records whether the queue may lack such items. */
  void mayMissItems(boolean may);

  /** Returns how many items at the start of the list are kept from an earlier version of it. */
  long keptItems();

  /** Wraps an input whose items start in this order. */
  SortableItems sorted(ItemSource input, StartOrder order);
}
