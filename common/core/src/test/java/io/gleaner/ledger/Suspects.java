package io.gleaner.ledger;

import io.gleaner.ledger.ItemHistory.Suspicion;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;

/** Finds out which item kills workers, without blaming the items that ran beside it. */
final class Suspects {
  private Suspects() {}

  /**
   * Corrects a history that counts an attempt which ended with its worker. If other items may have
   * run beside it, one of them may be the cause, so that attempt is never the item's last.
   */
  static ItemHistory blame(LedgerDraft draft, ItemHistory counted, Lease lease) {
    boolean ranAlone =
        counted.suspicion().compareTo(Suspicion.ISOLATED) >= 0
            || !hasSeveralSlots(draft, lease.worker());
    if (ranAlone && !LedgerParameters.of(draft.state.spec).limitsLosses()) {
      return counted;
    }
    int maxAttempts = draft.state.spec.retry().maxAttempts();
    return new ItemHistory(
        ranAlone ? lease.attempt() : Math.min(lease.attempt(), maxAttempts - 1),
        counted.notBefore(),
        counted.releases(),
        counted.suspicion().raised(),
        counted.error(),
        counted.token(),
        counted.failures());
  }

  /** Returns true if this worker must promise to run nothing beside the item. */
  static boolean needsIsolation(LedgerDraft draft, ItemHistory history, String worker) {
    return history.suspicion() == Suspicion.ISOLATED && hasSeveralSlots(draft, worker);
  }

  private static boolean hasSeveralSlots(LedgerDraft draft, String worker) {
    RegisteredWorker registered = draft.state.workers.get(worker);
    return registered != null && registered.info().slots() > 1;
  }
}
