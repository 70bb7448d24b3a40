package io.gleaner.ledger;

import io.gleaner.ledger.ItemHistory.Suspicion;
import io.gleaner.ledger.LedgerReply.Busy;
import java.util.ArrayList;
import java.util.List;

/** Handles the requests that retry dead letters and reopen a Job. */
final class Retrying {
  private Retrying() {}

  static LedgerReply retry(LedgerDraft draft, LedgerRequest.Retry retry) {
    if (isBusy(draft)) {
      return new Busy(liveWorkers(draft));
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
        if (draft.state.hasList) {
          new Schedule(draft).add(index, letter.body());
        } else {
          draft.state.republish = draft.state.republish.plus(index, letter.body());
        }
        // Record the Job's latest token, so that the holder of an older grant cannot regain the
        // item after a restart.
        ItemHistory barred = new ItemHistory(0, 0, 0, Suspicion.NONE, "", draft.state.lastToken);
        draft.state.histories = draft.state.histories.plus(index, barred);
        moved.add(index);
      }
    }
    // A Job with no unfinished items must not be reopened, because no commit would ever end it
    // again.
    boolean itemsLeft =
        draft.state.total < 0
            || draft.state.done.size() + draft.state.dead.size() < draft.state.total;
    boolean worthIt = !moved.isEmpty() || draft.state.phase == Phase.FAILED;
    boolean reopened = draft.state.phase.terminal() && worthIt && itemsLeft;
    if (reopened) {
      reopen(draft);
    }
    return new LedgerReply.Retrying(moved, reopened);
  }

  static LedgerReply unseal(LedgerDraft draft) {
    if (draft.state.total > draft.state.mark) {
      return new LedgerReply.SealRefused(draft.state.mark, draft.state.total);
    }
    if (isBusy(draft)) {
      return new Busy(liveWorkers(draft));
    }
    draft.state.total = -1;
    if (draft.state.phase.terminal()) {
      reopen(draft);
    }
    return new LedgerReply.Accepted();
  }

  private static boolean isBusy(LedgerDraft draft) {
    return draft.state.phase.terminal() && (!draft.quiescent() || liveWorkers(draft) > 0);
  }

  /** An expired registration does not count, because that worker died without leaving. */
  private static int liveWorkers(LedgerDraft draft) {
    return (int) draft.state.workers.keySet().stream().filter(draft::live).count();
  }

  private static void reopen(LedgerDraft draft) {
    draft.state.phase = Phase.ACTIVE;
    draft.state.reason = "";
    draft.state.generation++;
    draft.state.epoch++;
    draft.state.createdAt = draft.createdAt();
    draft.state.openedAt = draft.now;
  }
}
