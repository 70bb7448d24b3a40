package io.gleaner.ledger;

import io.gleaner.ledger.ItemHistory.Suspicion;
import io.gleaner.ledger.LedgerReply.Busy;
import java.util.ArrayList;
import java.util.List;

/** Putting dead letters back. */
final class Retrying {
  private Retrying() {}

  static LedgerReply retry(LedgerDraft draft, LedgerRequest.Retry retry) {
    boolean reopen = draft.state.phase.terminal();
    // A registration that has expired is none: its worker died without a word.
    int workers = (int) draft.state.workers.keySet().stream().filter(draft::live).count();
    if (reopen && (!draft.quiescent() || workers > 0)) {
      return new Busy(workers);
    }
    List<Long> asked =
        retry.indexes().isEmpty() ? List.copyOf(draft.state.dead.keySet()) : retry.indexes();
    draft.state.cancelling =
        draft.state.cancelling.minusAll(retry.indexes().isEmpty() ? draft.state.cancelling : asked);
    List<Long> moved = new ArrayList<>();
    for (long index : asked) {
      DeadLetter letter = draft.state.dead.get(index);
      if (letter != null) {
        draft.state.dead = draft.state.dead.minus(index);
        draft.state.cancelled = draft.state.cancelled.minus(index);
        draft.state.republish = draft.state.republish.plus(index, letter.body());
        // Every token that the item had before is older than this one will be.
        ItemHistory barred = new ItemHistory(0, 0, 0, Suspicion.NONE, "", draft.state.lastToken);
        draft.state.histories = draft.state.histories.plus(index, barred);
        moved.add(index);
      }
    }
    // A Job of which nothing is left to do must not be reopened: nothing would ever end it again.
    boolean itemsLeft =
        draft.state.total < 0
            || draft.state.done.size() + draft.state.dead.size() < draft.state.total;
    boolean worthIt = !moved.isEmpty() || draft.state.phase == Phase.FAILED;
    boolean reopened = reopen && worthIt && itemsLeft;
    if (reopened) {
      draft.state.phase = Phase.ACTIVE;
      draft.state.reason = "";
      draft.state.generation++;
      draft.state.epoch++;
      draft.state.openedAt = draft.now;
    }
    return new LedgerReply.Retrying(moved, reopened);
  }
}
