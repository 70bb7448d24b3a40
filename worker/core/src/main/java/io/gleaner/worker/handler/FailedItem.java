package io.gleaner.worker.handler;

import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;

/**
 * An item that the ledger has made a dead letter, although nobody has cancelled it.
 *
 * @param error why its last attempt failed
 * @param errorTail the stack trace, or the end of the standard error, of that attempt; may be empty
 */
public record FailedItem(
    String job, WorkItem item, ItemNames names, String error, String errorTail) {
  /** Returns the item's number and name for a message. */
  public String describe() {
    return names.describe(item.index(), item.body());
  }
}
