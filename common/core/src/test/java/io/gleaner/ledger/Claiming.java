package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.SETTLING_GRANTS_NOTHING;
import static io.gleaner.ledger.LedgerRule.SUSPECTS_ARE_GRANTED_ALONE;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemHistory.Suspicion;

/** Answers claims and grants leases. */
final class Claiming {
  private Claiming() {}

  static ClaimOutcome claim(LedgerDraft draft, String worker, Claim claim, boolean keeps) {
    reprieve(draft, worker, claim.index());
    ClaimOutcome outcome = answer(draft, worker, claim, keeps);
    Lease lease = draft.state.leases.get(claim.index());
    if (outcome instanceof ClaimOutcome.Granted granted
        && lease != null
        && lease.token() == granted.token()) {
      draft.state.leases = draft.state.leases.plus(claim.index(), lease.pausable(claim.pausable()));
    }
    return outcome;
  }

  /** Prolongs an expired lease once, if its holder may have been paused with the claimant. */
  private static void reprieve(LedgerDraft draft, String worker, long index) {
    Lease lease = draft.state.leases.get(index);
    if (lease != null
        && lease.pausable()
        && !lease.worker().equals(worker)
        && draft.now >= lease.expiresAt()
        && draft.has(LedgerRule.PAUSED_GET_A_REPRIEVE)) {
      long until = draft.now + draft.state.spec.shortLeaseMillis() / 3;
      Lease prolonged =
          new Lease(lease.worker(), lease.token(), lease.attempt(), lease.batch(), until);
      draft.state.leases = draft.state.leases.plus(index, prolonged);
    }
  }

  private static ClaimOutcome answer(LedgerDraft draft, String worker, Claim claim, boolean keeps) {
    long index = claim.index();
    if (draft.state.phase.terminal()) {
      return new ClaimOutcome.Ended();
    }
    if (Chunk.is(index)) {
      return Chunks.claim(draft, worker, index);
    }
    if (index >= LedgerSpec.MAX_ITEMS) {
      return new ClaimOutcome.NotAnItem();
    }
    if (draft.terminal(index)) {
      return FoundItems.claim(draft, index);
    }
    if (draft.state.total >= 0 && index >= draft.state.total) {
      return new ClaimOutcome.NotAnItem();
    }
    Lease lease = draft.state.leases.get(index);
    if (lease != null && draft.now >= lease.expiresAt() && draft.backup(index) != null) {
      Speculating.lose(draft, index, lease, lease.expiresAt());
      lease = draft.state.leases.get(index);
    }
    if (lease != null && draft.now < lease.expiresAt()) {
      return held(draft, worker, claim, lease);
    }
    if (draft.grantsNothing()) {
      return new ClaimOutcome.Suspended();
    }
    if (draft.settling() && draft.has(SETTLING_GRANTS_NOTHING)) {
      return new ClaimOutcome.TooSoon(draft.state.settlingUntil - draft.now);
    }
    if (lease != null) {
      Exchanging.lose(draft, index, lease, lease.expiresAt(), claim.jitter());
    }
    long held = Chunks.leave(draft, index);
    if (held > 0) {
      return new ClaimOutcome.HeldByAnother(held);
    }
    ItemHistory history = draft.history(index);
    if (Cancelling.isAsked(draft, index)
        || history.suspicion() == Suspicion.CONVICTED
        || history.attempts() >= draft.state.spec.retry().maxAttempts()) {
      return outOfAttempts(draft, worker, claim);
    }
    if (draft.now < history.notBefore() && !EarlyRetries.allow(draft.state, claim)) {
      return new ClaimOutcome.NotYet(history.notBefore() - draft.now);
    }
    long limit = draft.state.spec.maxWaitingResultBytes();
    if (limit >= 0 && draft.state.resultBytes >= limit) {
      return new ClaimOutcome.ResultsFull(draft.state.resultBytes);
    }
    ClaimOutcome steered = new Placements(draft).steer(worker, claim);
    if (steered != null) {
      return steered;
    }
    if (Suspects.needsIsolation(draft, history, worker) && !claim.isolated()) {
      return new ClaimOutcome.Isolate();
    }
    if (claim.batch()
        && history.suspicion() != Suspicion.NONE
        && draft.has(SUSPECTS_ARE_GRANTED_ALONE)) {
      return new ClaimOutcome.Suspect();
    }
    ClaimOutcome tooSoon = Pace.start(draft);
    if (tooSoon != null) {
      return tooSoon;
    }
    new Placements(draft).placed(index, worker, keeps);
    return grant(
        draft,
        index,
        new Lease(
            worker,
            draft.newToken(),
            history.attempts() + 1,
            claim.batch(),
            draft.now + draft.state.spec.leaseMillis()));
  }

  private static ClaimOutcome held(LedgerDraft draft, String worker, Claim claim, Lease lease) {
    if (lease.worker().equals(worker)) {
      long until = draft.now + draft.state.spec.leaseMillis();
      return grant(draft, claim.index(), lease.in(claim.batch()).until(until));
    }
    ClaimOutcome backup = Speculating.claim(draft, worker, claim, lease);
    return backup == null ? new ClaimOutcome.HeldByAnother(lease.expiresAt() - draft.now) : backup;
  }

  private static ClaimOutcome grant(LedgerDraft draft, long index, Lease lease) {
    draft.state.leases = draft.state.leases.plus(index, lease);
    draft.state.grants = draft.state.grants.plus(new Grant(index, lease.token()), lease.worker());
    return new ClaimOutcome.Granted(
        lease.token(), lease.attempt(), Refunds.outOfMemory(draft, index));
  }

  private static ClaimOutcome outOfAttempts(LedgerDraft draft, String worker, Claim claim) {
    if (claim.body() == null) {
      return new ClaimOutcome.BodyWanted();
    }
    boolean cancelled = Cancelling.isAsked(draft, claim.index());
    buryIdle(draft, claim.index(), claim.body(), worker, draft.history(claim.index()).error());
    return new ClaimOutcome.OutOfAttempts(cancelled);
  }

  /** Makes a dead letter of an item that is not running. */
  static void buryIdle(LedgerDraft draft, long index, Bytes body, String worker, String reason) {
    ItemHistory history = draft.history(index);
    boolean cancelled = Cancelling.isAsked(draft, index);
    Cancelling.noteIf(cancelled, draft, index);
    String error = cancelled ? DeadLetter.CANCELLED : reason;
    Exchanging.bury(
        draft,
        index,
        new DeadLetter(body, history.attempts(), -1, error, "", history.failures()),
        new ItemResult(
            Collecting.next(draft),
            index,
            body,
            history.attempts(),
            worker,
            false,
            -1,
            draft.now,
            0,
            Bytes.EMPTY,
            error,
            OutputFile.NONE,
            history.failures()));
  }
}
