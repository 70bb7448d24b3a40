package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.CHUNKS_ARE_LEFT_LOOSE;
import static io.gleaner.ledger.LedgerRule.LEASED_CHUNKS_KEEP_THEIR_ITEMS;
import static io.gleaner.ledger.LedgerRule.LOST_CHUNKS_ARE_NOT_GRANTED_AGAIN;
import static io.gleaner.ledger.LedgerRule.LOST_CHUNKS_ARE_SUSPECT;

import io.gleaner.item.Chunk;
import java.util.List;

/**
 * Grants and commits chunks, in which many short items share one lease. A chunk is granted at most
 * once. When its lease ends, it becomes loose, which means that its remaining items are handled
 * individually.
 */
final class Chunks {
  private Chunks() {}

  static ClaimOutcome claim(LedgerDraft draft, String worker, long chunk) {
    int size = draft.state.spec.chunk();
    long first = Chunk.first(chunk, size);
    if (size == 0 || (draft.state.total >= 0 && first + size > draft.state.mark)) {
      return new ClaimOutcome.NotAnItem();
    }
    if (draft.state.loose.contains(chunk)) {
      boolean done = countDone(draft, chunk) == size;
      // Found items are reported only when their finder is claimed individually.
      return done && !FoundItems.isFinderIn(draft, first, first + size)
          ? new ClaimOutcome.Terminal()
          : new ClaimOutcome.Loose();
    }
    Lease lease = draft.state.leases.get(chunk);
    if (lease != null && draft.now < lease.expiresAt()) {
      return lease.worker().equals(worker)
          ? grant(draft, chunk, lease)
          : new ClaimOutcome.HeldByAnother(lease.expiresAt() - draft.now);
    }
    if (draft.grantsNothing()) {
      return new ClaimOutcome.Suspended();
    }
    if (draft.settling() && draft.has(LedgerRule.SETTLING_GRANTS_NOTHING)) {
      return new ClaimOutcome.TooSoon(draft.state.settlingUntil - draft.now);
    }
    boolean lost = lease != null || draft.history(chunk).token() != 0;
    boolean paced = draft.state.spec.stepMicros() > 0;
    if (lease != null
        && lease.worker().equals(worker)
        && !paced
        && !Cancelling.isAsked(draft, chunk)) {
      return grant(draft, chunk, lease);
    }
    if (paced
        || Cancelling.isAsked(draft, chunk)
        || (lost && draft.has(LOST_CHUNKS_ARE_NOT_GRANTED_AGAIN))) {
      end(draft, chunk);
      return new ClaimOutcome.Loose();
    }
    long limit = draft.state.spec.maxWaitingResultBytes();
    if (limit >= 0 && draft.state.resultBytes >= limit) {
      return new ClaimOutcome.ResultsFull(draft.state.resultBytes);
    }
    ClaimOutcome paused = new Placements(draft).pauseOf(worker);
    if (paused != null) {
      return paused;
    }
    ClaimOutcome tooSoon = Pace.start(draft);
    if (tooSoon != null) {
      return tooSoon;
    }
    new Placements(draft).placed(chunk, worker, false);
    return grant(draft, chunk, new Lease(worker, draft.newToken(), 1, true, 0));
  }

  private static ClaimOutcome grant(LedgerDraft draft, long chunk, Lease lease) {
    long until = draft.now + draft.state.spec.leaseMillis();
    draft.state.leases = draft.state.leases.plus(chunk, lease.until(until));
    draft.state.grants = draft.state.grants.plus(new Grant(chunk, lease.token()), lease.worker());
    return new ClaimOutcome.Granted(lease.token(), 1);
  }

  /**
   * Makes the chunk of an individually claimed item loose. A leased chunk is left as it is, so that
   * the item never runs twice at the same time.
   *
   * @return the milliseconds left of the chunk's lease, or 0 if it has none
   */
  static long leave(LedgerDraft draft, long index) {
    int size = draft.state.spec.chunk();
    if (size == 0 || draft.state.loose.contains(Chunk.of(index, size))) {
      return 0;
    }
    long chunk = Chunk.of(index, size);
    Lease lease = draft.state.leases.get(chunk);
    if (lease != null && draft.now < lease.expiresAt()) {
      return draft.has(LEASED_CHUNKS_KEEP_THEIR_ITEMS) ? lease.expiresAt() - draft.now : 0;
    }
    if (draft.has(CHUNKS_ARE_LEFT_LOOSE)) {
      end(draft, chunk);
    }
    return 0;
  }

  /**
   * Makes a chunk loose. It counts as lost if it has a lease, or had one that a restart dropped.
   */
  private static void end(LedgerDraft draft, long chunk) {
    Lease lease = draft.state.leases.get(chunk);
    long token = draft.history(chunk).token();
    if (lease != null) {
      Exchanging.lose(draft, chunk, lease, lease.expiresAt(), 0);
    } else if (token != 0) {
      lose(draft, chunk, new Lease("", token, 1, true, 0));
    } else {
      loosen(draft, chunk);
    }
  }

  /**
   * Records that a chunk was lost with its worker. No attempt counts, because the ledger does not
   * know which items were started, but the items are no longer granted in batches.
   */
  static void lose(LedgerDraft draft, long chunk, Lease lease) {
    loosen(draft, chunk);
    int size = draft.state.spec.chunk();
    long first = Chunk.first(chunk, size);
    for (long index = first; index < first + size && draft.has(LOST_CHUNKS_ARE_SUSPECT); index++) {
      if (!draft.state.done.contains(index)) {
        ItemHistory dropped = Exchanging.dropped(draft.history(index), lease);
        draft.state.histories = draft.state.histories.plus(index, dropped);
      }
    }
  }

  static void loosen(LedgerDraft draft, long chunk) {
    draft.state.loose = draft.state.loose.plus(chunk);
    draft.state.leases = draft.state.leases.minus(chunk);
    draft.state.histories = draft.state.histories.minus(chunk);
  }

  static LedgerReply commit(LedgerDraft draft, LedgerRequest.CommitChunk commit) {
    long chunk = commit.chunk().index();
    long token = commit.chunk().token();
    Lease lease = draft.state.leases.get(chunk);
    boolean mine = !draft.state.phase.terminal() && lease != null && lease.token() == token;
    int doneBefore = countDone(draft, chunk);
    boolean repeated =
        draft.has(LedgerRule.REPEATED_PARTS_CHANGE_NOTHING)
            && commit.done().stream().anyMatch(it -> draft.state.done.contains(it.grant().index()));
    if (mine && !repeated) {
      record(draft, commit);
    }
    if (commit.isPart()) {
      return reply(draft, mine ? afterPart(draft, chunk) : new CommitOutcome.Refused());
    }
    long until = draft.now + draft.state.spec.leaseMillis();
    for (long index : commit.kept()) {
      // Even if the commit is refused, the item's handler may still be running, so its grant is
      // listed until it is released.
      draft.state.grants = draft.state.grants.plus(new Grant(index, token), commit.worker());
      if (mine) {
        Lease own =
            new Lease(commit.worker(), token, 1, false, until)
                .pausable(lease != null && lease.pausable());
        draft.state.leases = draft.state.leases.plus(index, own);
      }
    }
    draft.state.grants = draft.state.grants.minus(commit.chunk());
    if (!mine) {
      return reply(draft, new CommitOutcome.Refused());
    }
    loosen(draft, chunk);
    JobEnd.endIfOver(draft);
    boolean whole =
        doneBefore == commit.doneInParts() || !draft.has(LedgerRule.LAST_COMMITS_COUNT_THE_PARTS);
    return reply(draft, whole ? new CommitOutcome.Committed() : new CommitOutcome.PartMissing());
  }

  private static void record(LedgerDraft draft, LedgerRequest.CommitChunk commit) {
    if (!commit.done().isEmpty()) {
      new HostOutcomes(draft)
          .goodChunk(
              commit.chunk().token(),
              commit.worker(),
              commit.done().size() == draft.state.spec.chunk());
      Waits.endGivingWay(draft);
    }
    long first = Collecting.next(draft);
    for (Commit done : commit.done()) {
      draft.state.done = draft.state.done.plus(done.grant().index());
      Cancelling.forget(draft, done.grant().index());
      if (Collecting.next(draft) > first) {
        draft.state.together = draft.state.together.plus(Collecting.next(draft));
      }
      Collecting.add(
          draft, Exchanging.result(draft, commit.worker(), commit.host(), done, true, List.of()));
    }
  }

  /**
   * Lets a worker go on with its chunk unless the rest exceeds its share of the unfinished items.
   */
  private static CommitOutcome afterPart(LedgerDraft draft, long chunk) {
    JobEnd.endIfOver(draft);
    LedgerState state = draft.state;
    int left = state.spec.chunk() - countDone(draft, chunk);
    long unfinished = Math.max(state.mark, state.total) - state.done.size() - state.dead.size();
    int workers = state.workers.size();
    return workers > 1 && (long) left * workers > unfinished
        ? new CommitOutcome.HandOver()
        : new CommitOutcome.Committed();
  }

  private static int countDone(LedgerDraft draft, long chunk) {
    long first = Chunk.first(chunk, draft.state.spec.chunk());
    return draft.state.done.subSet(first, first + draft.state.spec.chunk()).size();
  }

  private static LedgerReply reply(LedgerDraft draft, CommitOutcome outcome) {
    return new LedgerReply.Exchanged(List.of(outcome), List.of(), draft.view());
  }
}
