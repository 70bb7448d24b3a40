package io.gleaner.worker.state;

import io.gleaner.worker.state.InFlightItem.Step;

/**
 * Limits the deliveries that a worker holds without running them, such as items that wait for a
 * retry. While there is room, they keep no other item from a slot. When the room of a submitted Job
 * is used up, its oldest retries run early, unless the ledger sees an outage.
 */
final class ParkingRoom {
  /** Limits the bytes of the parked items, beyond the first few hundred. */
  static final long MAX_BYTES = 16L << 20;

  private static final int ITEMS_OF_ANY_SIZE = 200;

  /** Up to 900 items that ask to wait give way to others; see waits.lua. */
  private static final int ITEMS_OF_ANY_SIZE_UNDER_WAIT_RULE = 1_000;

  /** Recent failures that fill this part of the room count as an outage. */
  private static final int OUTAGE_DIVISOR = 10;

  private static final long REFUSAL_PAUSE_MILLIS = 1_000;

  private ParkingRoom() {}

  /** Gives the free slots to the retries with the lowest indexes, if the room is used up. */
  static void retryEarly(WorkerDraft draft) {
    if (!draft.working()
        || !isUsedUp(draft)
        || !draft.spec().isSubmitted()
        || !draft.due(draft.admission.earlyRetriesFrom())) {
      return;
    }
    int earlyBelow = 1 + parked(draft) / OUTAGE_DIVISOR;
    int free = draft.roomForDeliveries() - draft.items.countOrdinary(Step.WAITING);
    if (free > 0) {
      draft.items.inStep(Step.PARKED).stream()
          .filter(item -> item.mayRunEarly)
          .limit(free)
          .forEach(
              item -> draft.items.put(item.unparked().copyWith(it -> it.earlyBelow = earlyBelow)));
    }
  }

  /** Parks an item that the ledger does not grant yet. One that it refuses is not hurried again. */
  static void notYet(WorkerDraft draft, InFlightItem item, long waitMillis) {
    boolean wasRefused = item.earlyBelow > 0;
    if (wasRefused) {
      draft.admission.pauseEarlyRetries(draft.now + REFUSAL_PAUSE_MILLIS);
    }
    draft.putOrDrop(item.awaitingRetry(draft.now + waitMillis, !wasRefused));
  }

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
