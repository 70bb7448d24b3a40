package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.item.WorkItem;

/**
 * A done item that keeps its result as far as its declared files go.
 *
 * @param endedAt when its last attempt ended, in milliseconds since the epoch
 */
record KeptItem(WorkItem item, ItemRecord record, long endedAt, Decision decision) {
  /** Returns its index in the log of results. */
  int index() {
    return record.index();
  }

  long startedAt() {
    return record.startedAt();
  }
}
