package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import java.util.List;

/** Cancels single items: marks them, so that a worker makes them dead letters. */
final class Cancelling {
  private Cancelling() {}

  static LedgerReply cancel(LedgerDraft draft, LedgerRequest.Cancel cancel) {
    List<ItemState> states = cancel.indexes().stream().map(index -> stateOf(draft, index)).toList();
    if ((cancel.evenIfEnded() || !draft.state.phase.terminal())
        && !states.contains(ItemState.UNKNOWN)) {
      List<Long> unfinished =
          cancel.indexes().stream().filter(index -> !draft.terminal(index)).toList();
      draft.state.cancelling = draft.state.cancelling.plusAll(unfinished);
      unfinished.stream()
          .filter(index -> stateOf(draft, index) == ItemState.WAITING)
          .filter(draft.state.histories::containsKey)
          .forEach(new Schedule(draft)::endDelay);
    }
    return new LedgerReply.Cancelling(states, draft.view());
  }

  static LedgerReply bury(LedgerDraft draft, LedgerRequest.BuryCancelled request) {
    for (WorkItem item : request.items()) {
      if (isAsked(draft, item.index())) {
        buryIfIdle(draft, item, DeadLetter.CANCELLED);
      }
    }
    return new LedgerReply.Accepted();
  }

  static LedgerReply reject(LedgerDraft draft, LedgerRequest.Reject request) {
    long index = request.item().index();
    if ((draft.state.total < 0 || index < draft.state.total) && !draft.terminal(index)) {
      buryIfIdle(draft, request.item(), request.reason());
    }
    return new LedgerReply.Accepted();
  }

  static LedgerReply retract(LedgerDraft draft, LedgerRequest.Retract request) {
    long index = request.item().index();
    Bytes body = request.item().body();
    if (draft.state.done.contains(index)) {
      draft.state.done = draft.state.done.minus(index);
      Exchanging.bury(
          draft,
          index,
          new DeadLetter(body, 1, -1, request.reason(), "", List.of()),
          new ItemResult(
              Collecting.next(draft),
              index,
              body,
              1,
              "",
              false,
              -1,
              request.startedAt(),
              0,
              Bytes.EMPTY,
              request.reason(),
              OutputFile.NONE,
              List.of()));
      JobEnd.reviewCompletion(draft);
    }
    return new LedgerReply.Accepted();
  }

  /** Makes a dead letter of an item for the leader, unless a worker may be running it. */
  static void buryIfIdle(LedgerDraft draft, WorkItem item, String reason) {
    long index = item.index();
    int size = draft.state.spec.chunk();
    boolean held =
        draft.settling()
            || draft.state.leases.containsKey(index)
            || (size > 0 && draft.state.leases.containsKey(Chunk.of(index, size)));
    if (!draft.state.phase.terminal()
        && !(held && draft.has(LedgerRule.ONLY_IDLE_ITEMS_ARE_BURIED))) {
      Chunks.leave(draft, index);
      Claiming.buryIdle(draft, index, item.body(), "", reason);
      draft.state.suspended &= !draft.state.phase.terminal();
    }
  }

  private static ItemState stateOf(LedgerDraft draft, long index) {
    LedgerState state = draft.state;
    if (state.dead.containsKey(index)) {
      return state.cancelled.contains(index) ? ItemState.CANCELLED : ItemState.FAILED;
    } else if (index < 0 || index >= LedgerSpec.MAX_ITEMS) {
      return ItemState.UNKNOWN;
    } else if (state.done.contains(index)) {
      return ItemState.DONE;
    }
    Lease lease = state.leases.get(index);
    if (lease == null && state.spec.chunk() > 0) {
      lease = state.leases.get(Chunk.of(index, state.spec.chunk()));
    }
    if (lease != null && draft.now < lease.expiresAt()) {
      return ItemState.RUNNING;
    }
    boolean known = index < Math.max(state.mark, state.total) || state.histories.containsKey(index);
    return known ? ItemState.WAITING : ItemState.UNKNOWN;
  }

  /** Returns true if the item, or an item of the chunk, is marked as cancelled. */
  static boolean isAsked(LedgerDraft draft, long index) {
    if (!Chunk.is(index)) {
      return draft.state.cancelling.contains(index);
    }
    int size = draft.state.spec.chunk();
    long first = Chunk.first(index, size);
    return !draft.state.cancelling.subSet(first, first + size).isEmpty();
  }

  /** Records why an item is about to become a dead letter. */
  static void noteIf(boolean cancelled, LedgerDraft draft, long index) {
    if (cancelled) {
      draft.state.cancelled = draft.state.cancelled.plus(index);
    }
  }

  /** Removes the mark of an item that has ended. */
  static void forget(LedgerDraft draft, long index) {
    draft.state.cancelling = draft.state.cancelling.minus(index);
  }
}
