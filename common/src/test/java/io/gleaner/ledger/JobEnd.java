package io.gleaner.ledger;

/** The one rule that ends a Job; it runs inside every request that can make it true. */
final class JobEnd {
  /** Reason of a Job whose activeDeadlineSeconds have passed (Kubernetes' own). */
  static final String DEADLINE_EXCEEDED = "DeadlineExceeded";

  /** Reason of a Job with more dead letters than it tolerates, all items tried. */
  static final String FAILED_ITEMS = "FailedItems";

  /** Reason of a Job ended early by its dead letters. */
  static final String MAX_FAILED_ITEMS_EXCEEDED = "MaxFailedItemsExceeded";

  /** Reason of a Job that one item's exit code has failed. */
  static final String FAILURE_POLICY = "FailurePolicy";

  private JobEnd() {}

  static void checkDeadline(LedgerDraft draft) {
    long deadline = draft.state.spec.activeDeadlineMillis();
    if (deadline >= 0 && !draft.state.suspended && draft.now >= draft.state.openedAt + deadline) {
      fail(draft, DEADLINE_EXCEEDED);
    }
  }

  static void fail(LedgerDraft draft, String reason) {
    if (!draft.state.phase.terminal()) {
      draft.state.phase = Phase.FAILED;
      draft.state.reason = reason;
    }
  }

  /** Of each time that the Job ends, somebody is told once. */
  static LedgerReply told(LedgerDraft draft) {
    if (draft.state.phase.terminal()) {
      draft.state.told = draft.state.generation;
    }
    return new LedgerReply.Accepted();
  }

  static void endIfOver(LedgerDraft draft) {
    if (draft.state.phase.terminal()) {
      return;
    }
    checkDeadline(draft);
    long dead = draft.state.dead.size();
    long maxFailed = draft.state.spec.maxFailedItems();
    if (maxFailed >= 0 && dead - draft.state.cancelled.size() > maxFailed) {
      fail(draft, MAX_FAILED_ITEMS_EXCEEDED);
    } else if (draft.state.total >= 0 && draft.state.done.size() + dead == draft.state.total) {
      if (dead > Math.max(0, draft.state.spec.tolerateFailedItems())) {
        fail(draft, FAILED_ITEMS);
      } else if (!draft.state.phase.terminal()) {
        draft.state.phase = Phase.COMPLETE;
      }
    }
  }
}
