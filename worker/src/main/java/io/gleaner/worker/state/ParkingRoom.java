package io.gleaner.worker.state;

import io.gleaner.worker.state.InFlightItem.Step;

/**
 * Limits the deliveries that a worker holds without running them, such as items that wait for a
 * retry. While there is room, they keep no other item from a slot.
 */
final class ParkingRoom {
  /** Limits the bytes of the parked items, beyond the first few hundred. */
  static final long MAX_BYTES = 16L << 20;

  private static final int ITEMS_OF_ANY_SIZE = 200;

  /** Up to 900 items that ask to wait give way to others; see waits.lua. */
  private static final int ITEMS_OF_ANY_SIZE_UNDER_WAIT_RULE = 1_000;

  private ParkingRoom() {}

  /** Returns how many items are parked, including those that keep asking to wait. */
  static int parked(WorkerDraft draft) {
    return draft.items.count(Step.PARKED) + draft.items.countGoingLast(Step.WAITING);
  }

  /** Returns true if the worker can park no further item. */
  static boolean isUsedUp(WorkerDraft draft) {
    int parked = parked(draft);
    return parked >= draft.settings.maxParked()
        || (parked >= itemsOfAnySize(draft) && draft.items.parkedBytes() >= MAX_BYTES);
  }

  /** Returns true if the worker may take new deliveries. Those that it unpacks need room too. */
  static boolean allowsDeliveries(WorkerDraft draft) {
    return !isUsedUp(draft) && draft.lanes.aside().size() < itemsOfAnySize(draft);
  }

  /** Returns how many deliveries the worker may park regardless of their size. */
  static int itemsOfAnySize(WorkerDraft draft) {
    boolean mayWait =
        draft.items.countGoingLast(Step.PARKED) > 0
            || (draft.registered() && draft.exitRules().pauses());
    return Math.min(
        draft.settings.maxParked(),
        mayWait ? ITEMS_OF_ANY_SIZE_UNDER_WAIT_RULE : ITEMS_OF_ANY_SIZE);
  }
}
