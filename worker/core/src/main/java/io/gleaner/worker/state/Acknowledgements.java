package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;

/**
 * Acknowledges deliveries once their outcome is durable. A delivery waits for a ledger durability
 * barrier that was requested after the worker learned the outcome.
 */
final class Acknowledgements {
  /**
   * Schedules an item for acknowledgement after the ledger has reported it as finished, by any
   * worker. If another delivery of the item arrived while the request was in flight, the item is
   * claimed again instead, because that delivery may be a dead letter that is being retried.
   */
  static void settle(WorkerDraft draft, InFlightItem item) {
    if (item.deliveredAgain) {
      draft.items.put(item.resetTo(Step.WAITING));
    } else if (!draft.lanes.needBarriers()) {
      acknowledge(draft, item);
    } else {
      InFlightItem settled = item.resetTo(Step.SETTLED);
      settled.barrier = draft.barriers.next();
      settled.toPublish = item.toPublish;
      draft.putOrDrop(settled);
    }
  }

  private static void acknowledge(WorkerDraft draft, InFlightItem item) {
    for (DeliveryId id : item.deliveries) {
      if (item.toPublish.isEmpty()) {
        draft.effect(new WorkerEffect.Acknowledge(id));
      } else {
        // Publish the items for every delivery: one delivery may already be lost, and another may
        // be its redelivery.
        Unpacking.unpack(draft, id, item.toPublish);
      }
    }
    draft.drop(item);
  }

  /**
   * Requests a durability barrier if an item, a lease or the Job's end is waiting for one. Only one
   * barrier is in flight at a time, because one disk sync covers many items.
   */
  static void requestBarrier(WorkerDraft draft) {
    boolean wanted = draft.barriers.isNextNeeded() || draft.items.count(Step.SETTLED) > 0;
    if (wanted && !draft.barriers.isPending() && !draft.awaits(LedgerRequest.Recover.class)) {
      draft.effect(new WorkerEffect.Barrier(draft.barriers.begin(draft.now)));
      detectSlowBarrier(draft);
    }
  }

  /**
   * Marks barriers as slow as soon as the pending one is overdue, so that slots do not sit idle
   * until the first slow barrier completes.
   */
  static void detectSlowBarrier(WorkerDraft draft) {
    if (draft.barriers.isPending()
        && !draft.workload.prefetch().slowBarrier()
        && draft.due(uncoveredSince(draft) + Prefetch.SLOW_BARRIER_MILLIS)) {
      draft.workload.updatePrefetch(draft.workload.prefetch().slow());
    }
  }

  /** Returns the time from which the pending barrier may keep a slot from its next delivery. */
  private static long uncoveredSince(WorkerDraft draft) {
    return draft.barriers.pendingSince() + Spares.coveredBarrierMillis(draft);
  }

  static void passed(WorkerDraft draft, long number) {
    draft.workload.updatePrefetch(
        draft.workload.prefetch().barrier(Math.max(0, draft.now - uncoveredSince(draft))));
    draft.barriers.passed();
    for (InFlightItem item : draft.items.inStep(Step.SETTLED)) {
      if (item.barrier <= number) {
        acknowledge(draft, item);
      }
    }
    if (draft.barriers.forEnd() != 0 && draft.barriers.forEnd() <= number) {
      Shutdown.leave(draft);
    }
  }

  /**
   * Handles a failed durability barrier by claiming all settled items again and reading the Job's
   * state again. The ledger may have lost what it reported before the barrier was requested, and
   * also what it reported since, because those replies may have come over the broken connection.
   */
  static void broken(WorkerDraft draft) {
    draft.barriers.broken();
    draft.session.forgetView();
    draft.heartbeats.scheduleAt(draft.now);
    for (InFlightItem item : draft.items.inStep(Step.SETTLED)) {
      draft.items.put(item.resetTo(Step.WAITING));
    }
  }
}
