package io.gleaner.ledger;

/** Decides whether a claim may skip a retry delay, which it may not during an outage. */
final class EarlyRetries {
  private EarlyRetries() {}

  static void firstAttemptFailed(LedgerState state) {
    if (state.submitted) {
      state.debtPaidAt = Math.max(state.debtPaidAt, state.done.size()) + 1;
    }
  }

  static boolean allow(LedgerState state, Claim claim) {
    return state.submitted
        && Math.max(0, state.debtPaidAt - state.done.size()) < claim.earlyBelow()
        && !state.waited.containsKey(claim.index());
  }
}
