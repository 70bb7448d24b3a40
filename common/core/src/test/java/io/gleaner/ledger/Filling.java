package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.SEAL_NEEDS_THE_MARK;

import io.gleaner.ledger.LedgerReply.Accepted;
import io.gleaner.ledger.LedgerReply.Leading;
import io.gleaner.ledger.LedgerReply.Opened;
import io.gleaner.ledger.LedgerReply.SealRefused;
import io.gleaner.ledger.LedgerReply.Taken;

/** Handles the requests that open a Job, take its lead, advance its mark and seal it. */
final class Filling {
  private Filling() {}

  static LedgerReply create(LedgerDraft draft, LedgerRequest.Open open) {
    draft.state.uid = open.uid();
    draft.state.generation = 1;
    draft.state.runId = draft.server.runId();
    draft.state.epoch = 1;
    draft.state.spec = open.spec();
    draft.keepTime();
    draft.state.openedAt = draft.now;
    draft.state.tombstone = null;
    return opened(draft, true);
  }

  static LedgerReply reopen(LedgerDraft draft, LedgerRequest.Open open) {
    return draft.state.spec.equals(open.spec())
        ? opened(draft, false)
        : new Taken(draft.state.spec);
  }

  static LedgerReply amend(LedgerDraft draft, LedgerSpec spec) {
    LedgerSpec there = draft.state.spec;
    if (spec.leaseMillis() != there.leaseMillis()
        || spec.speculate() != there.speculate()
        || spec.chunk() != there.chunk()) {
      return new Taken(there);
    }
    draft.state.spec = spec;
    JobEnd.endIfOver(draft);
    return new Accepted();
  }

  static Opened opened(LedgerDraft draft, boolean created) {
    return new Opened(
        draft.state.uid,
        draft.state.generation,
        created,
        draft.state.mark,
        draft.state.digest,
        draft.state.total,
        draft.view());
  }

  static LedgerReply lead(LedgerDraft draft, LedgerRequest.Lead lead) {
    LedgerState.Leader leader = draft.state.leader;
    boolean held = leader.token() != 0 && draft.now < leader.until();
    boolean mine = leader.holder().equals(lead.holder());
    if (held && !mine) {
      return LedgerRules.notLeader(draft);
    }
    long token = held ? leader.token() : draft.newToken();
    draft.state.leader = new LedgerState.Leader(lead.holder(), token, draft.now + lead.ttlMillis());
    return new Leading(token);
  }

  static LedgerReply filled(LedgerDraft draft, LedgerRequest.Filled filled) {
    if (filled.mark() > draft.state.mark && draft.state.total < 0) {
      draft.state.mark = filled.mark();
      draft.state.digest = filled.digest();
    }
    return new Accepted();
  }

  static LedgerReply seal(LedgerDraft draft, LedgerRequest.Seal seal) {
    boolean isSealed = draft.state.total >= 0;
    if (seal.total() != draft.state.mark && (isSealed || draft.has(SEAL_NEEDS_THE_MARK))) {
      return new SealRefused(draft.state.mark, draft.state.total);
    }
    if (!isSealed) {
      draft.state.total = seal.total();
      JobEnd.endIfOver(draft);
    }
    return new Accepted();
  }

  /**
   * Marks the items as done that an earlier version of the Job has done, unless this one has begun.
   */
  static LedgerReply keep(LedgerDraft draft, LedgerRequest.Keep keep) {
    LedgerState state = draft.state;
    boolean begun = state.mark + state.done.size() + state.dead.size() + state.leases.size() > 0;
    if (!begun && state.total < 0 && !state.phase.terminal()) {
      state.done = state.done.plusAll(keep.indexes().stream().asLongStream().boxed().toList());
    }
    return new Accepted();
  }
}
