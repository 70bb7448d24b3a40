package io.gleaner.worker.state;

import io.gleaner.worker.state.InFlightItem.Step;

/**
 * Changes the number of a worker's slots while it runs. No handler is stopped for that: a worker
 * that has lost slots starts nothing until enough of its items have finished, and one that has lost
 * all of them then exits.
 */
final class Resizing {
  private Resizing() {}

  static void resize(WorkerDraft draft, int slots) {
    int before = draft.slots();
    if (slots == before) {
      return;
    }
    draft.workload.resize(before, slots);
    draft.effect(new WorkerEffect.Resize(slots));
    if (slots < before) {
      // The prefetched items were meant for more slots, and another worker may have a free one.
      draft.effect(new WorkerEffect.WithdrawHandlers());
      // Only single items show how many of the surplus slots are still in use.
      RunningChunks.splitAll(draft);
    }
    // The heartbeat tells the run that the change has arrived.
    draft.heartbeats.scheduleBy(draft.now);
  }

  /**
   * Gives up the surplus slots whose items have finished, and stops a worker without slots once it
   * owes the ledger nothing. Called in every step.
   */
  static void settle(WorkerDraft draft) {
    if (!RunningChunks.isAnySplitting(draft)) {
      draft.workload.vacateSlots(draft.items.count(Step.RUNNING));
    }
    if (draft.slots() == 0
        && draft.working()
        && draft.items.values().stream().noneMatch(Resizing::isInProgress)) {
      draft.lifetime.stopBy(draft.now);
    }
  }

  private static boolean isInProgress(InFlightItem item) {
    return switch (item.step) {
      case CLAIMING, RUNNING, ENDED, COMMITTING -> true;
      case PARKED -> item.awaitsSeal();
      case WAITING, RELEASING, SETTLED -> false;
    };
  }
}
