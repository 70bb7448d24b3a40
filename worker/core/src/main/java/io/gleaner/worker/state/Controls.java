package io.gleaner.worker.state;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Applies the Job's controls to the work that the ledger has already granted. Prefetched items and
 * the items of a chunk start without a request, so the worker must take them back itself.
 */
final class Controls {
  private Controls() {}

  /** Adopts the settings that a heartbeat's reply has brought, if they have changed. */
  static void updateSpec(WorkerDraft draft, LedgerSpec spec) {
    if (!spec.equals(draft.spec())) {
      draft.session.updateSpec(spec);
      draft.effect(new WorkerEffect.ApplySettings(spec));
      // The wait for a turn may have been meant for another rate.
      draft.admission.awaitTurn(0);
      draft.fitPrefetch();
    }
  }

  /**
   * Takes back the items that have not begun while the Job drains, is paused or has a rate, or the
   * host is paused. Called in every step.
   */
  static void takeBackUnstarted(WorkerDraft draft) {
    if (!draft.working()) {
      return;
    }
    boolean needsTurns = draft.needsTurns();
    if (needsTurns && draft.workload.prefetch().ahead() > 0) {
      // Otherwise each pause of a long outage would unpack as many chunks as are prefetched.
      draft.workload.updatePrefetch(draft.workload.prefetch().withNothingAhead());
    }
    if (needsTurns || draft.draining() || draft.hostPaused()) {
      if (draft.mayWaitForSlot()) {
        draft.effect(new WorkerEffect.WithdrawHandlers());
      }
      RunningChunks.splitAll(draft);
    }
  }

  /**
   * Lets held slots go on once the ledger has answered the commits that may pause or fail the Job.
   * Called in every step, after the rules that take items back.
   */
  static void releaseSlots(WorkerDraft draft) {
    int holds = draft.admission.holds();
    if (holds > 0 && !awaitsVerdict(draft)) {
      draft.admission.releaseHolds();
      draft.effect(new WorkerEffect.ReleaseSlots(holds));
    }
  }

  private static boolean awaitsVerdict(WorkerDraft draft) {
    return Stream.of(Step.ENDED, Step.COMMITTING)
        .flatMap(step -> draft.items.inStep(step).stream())
        .map(item -> item.outcome)
        .filter(Objects::nonNull)
        .map(AttemptOutcome::kind)
        .anyMatch(kind ->
            kind == AttemptOutcome.Kind.IGNORED || kind == AttemptOutcome.Kind.FAILED_THE_JOB);
  }
}
