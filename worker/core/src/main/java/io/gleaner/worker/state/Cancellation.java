package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;

/**
 * Stops the handlers of the items that a user has cancelled. The worker keeps their leases during
 * the grace period, so a retry cannot start while a handler is still running.
 */
final class Cancellation {
  private Cancellation() {}

  /** Handles an item or chunk that the reply to this heartbeat has reported as cancelled. */
  static void stop(WorkerDraft draft, LedgerRequest.Renew heartbeat, long index) {
    if (Chunk.is(index)) {
      // Which item of the chunk is meant shows in the first heartbeat after the chunk was split.
      draft.heartbeats.scheduleBy(draft.now + draft.settings.pollMillis());
    }
    InFlightItem item = draft.items.get(index);
    if (item == null
        || item.step != Step.RUNNING
        || heartbeat.held().stream().noneMatch(held -> held.grant().equals(item.grant))) {
      return;
    }
    if (Chunk.is(index) && !item.splitting) {
      RunningChunks.split(draft, item);
    } else {
      // A chunk cannot be split while a stream handler has items that it cannot give back. Stopping
      // the chunk returns them all without using up an attempt.
      Leases.stop(draft, item, Stop.CANCELLED, false);
    }
  }

  /** Kills the cancelled handlers whose grace period is over. Called in every step. */
  static void killAfterGrace(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.RUNNING)) {
      if (item.stop == Stop.CANCELLED
          && draft.due(item.terminatedAt + draft.settings.graceMillis())) {
        Leases.stop(draft, item, Stop.CANCELLED, true);
      }
    }
  }
}
