package io.gleaner.worker.state;

import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.state.InFlightItem.Step;
import org.pcollections.TreePSet;

/**
 * The worker's side of keeping items away from bad hosts. It takes the items that other hosts were
 * refused, and runs them without a delivery, which stays with the worker that was refused.
 */
final class HostSteering {
  private HostSteering() {}

  /** Asks for offered items if some have been announced and this worker has room for them. */
  static void takeOffers(WorkerDraft draft) {
    if (!draft.assignments.offersAnnounced()
        || !draft.working()
        || !draft.canSend(LedgerRequest.TakeOffers.class)
        || !draft.due(draft.admission.claimsPausedUntil())) {
      return;
    }
    long taken = draft.items.inStep(Step.WAITING).stream().filter(item -> item.offered).count();
    int room = draft.room() - (int) taken;
    if (room > 0) {
      draft.assignments.asked();
      draft.send(new LedgerRequest.TakeOffers(draft.settings.id(), room));
    }
  }

  static void taken(WorkerDraft draft, LedgerReply.Offers offers) {
    if (!offers.items().isEmpty()) {
      draft.assignments.announceOffers();
    }
    for (WorkItem work : offers.items()) {
      if (draft.items.get(work.index()) == null) {
        draft.items.put(
            new InFlightItem(work, TreePSet.empty()).copyWith(item -> item.offered = true));
      } else {
        WaitingItems.freed(draft, work.index());
      }
    }
  }

  /**
   * Leaves the worker without room for a while, so that it returns its deliveries and takes none.
   */
  static void pause(WorkerDraft draft, ClaimOutcome.HostPaused paused) {
    draft.admission.pauseHost(draft.now + paused.waitMillis());
    // A worker with a uid was started by a run, which tells the user itself.
    if (paused.leftOut() && draft.settings.uid().isEmpty() && draft.admission.reportLeftOut()) {
      draft.effect(new WorkerEffect.HostLeftOut());
    }
  }
}
