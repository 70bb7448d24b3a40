package io.gleaner.ledger;

/** Decides whether a Job has ended. Every request that can end a Job makes this check. */
final class JobEnd {
  /**
   * The reason with which a Job fails after its activeDeadlineSeconds. Kubernetes uses the same
   * name.
   */
  static final String DEADLINE_EXCEEDED = "DeadlineExceeded";

  /**
   * The reason with which a Job fails if all items have finished and it has more dead letters than
   * it tolerates.
   */
  static final String FAILED_ITEMS = "FailedItems";

  /** The reason with which a Job fails early because it has too many dead letters. */
  static final String MAX_FAILED_ITEMS_EXCEEDED = "MaxFailedItemsExceeded";

  /** The reason with which a Job fails because of one item's exit code. */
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
      draft.state.endedAt = draft.now;
    }
  }

  /** Records that the --on-end notification of the Job's current generation was delivered. */
  static LedgerReply told(LedgerDraft draft) {
    if (draft.state.phase.terminal()) {
      draft.state.told = draft.state.generation;
    }
    return new LedgerReply.Accepted();
  }

  /** Moves the time of a complete Job's end to now. */
  static LedgerReply renew(LedgerDraft draft) {
    if (draft.state.phase == Phase.COMPLETE) {
      draft.state.endedAt = draft.now;
    }
    return new LedgerReply.Accepted();
  }

  /** Fails a complete Job that now has more failed items than it tolerates. */
  static void reviewCompletion(LedgerDraft draft) {
    if (draft.state.phase == Phase.COMPLETE
        && draft.state.dead.size() > Math.max(0, draft.state.spec.tolerateFailedItems())) {
      draft.state.phase = Phase.FAILED;
      draft.state.reason = FAILED_ITEMS;
    }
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
        draft.state.endedAt = draft.now;
      }
    }
  }
}
