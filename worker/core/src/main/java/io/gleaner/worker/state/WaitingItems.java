package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.Comparator;
import java.util.List;

/**
 * Manages the items that a worker holds but is not running: those that are parked, and those that
 * are waiting for a slot.
 */
final class WaitingItems {
  static void wakeParked(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.PARKED)) {
      if (draft.due(item.parkedUntil)) {
        draft.items.put(item.unparked());
      }
    }
  }

  /**
   * Retries the commits that are waiting for the Job to be sealed. Called whenever the Job has
   * changed.
   */
  static void wakeFinders(WorkerDraft draft) {
    draft.items.inStep(Step.PARKED).stream()
        .filter(InFlightItem::awaitsSeal)
        .forEach(item -> draft.items.put(item.unparked()));
  }

  static void freed(WorkerDraft draft, long index) {
    InFlightItem item = draft.items.get(index);
    if (item != null && item.step == Step.PARKED) {
      draft.items.put(item.unparked().withWaits(0));
    } else if (item != null && item.step == Step.WAITING) {
      draft.items.put(item.withWaits(0));
    } else if (item != null && item.step == Step.RUNNING && Stragglers.wanted(draft)) {
      // Either a backup attempt has finished the item, or this attempt's lease was revoked. Send a
      // heartbeat now to find out.
      draft.heartbeats.scheduleBy(draft.now);
    }
  }

  /**
   * Requeues the waiting items for which this worker has no room, because another worker may have a
   * free slot. A distant worker keeps some of them as {@link Spares}.
   */
  static void giveBackSurplus(WorkerDraft draft) {
    if (!draft.working()) {
      return;
    }
    int room = draft.roomForDeliveries();
    int spares = Spares.allowed(draft);
    InFlightItem next =
        draft.items.hasExclusive() ? Isolation.next(draft) : MemoryShares.next(draft);
    List<InFlightItem> waiting = draft.items.inStep(Step.WAITING);
    waiting.sort(Comparator.comparingLong(ChunkRoom::rank));
    int chunkRoom = ChunkRoom.forClaims(draft);
    for (InFlightItem item : waiting) {
      if ((item.goesLast() || item.opened) && !draft.takesNothing()) {
        // Back from the queue, it would no longer be known to go last or to have been opened.
        continue;
      }
      // An offered item keeps no other worker waiting, because it is offered again.
      boolean kept = item.equals(next) || (item.offered && item.deliveries.isEmpty());
      boolean fits = !Chunk.is(item.index()) || chunkRoom-- > 0;
      if ((fits && room-- > 0) || kept) {
        continue;
      }
      if (item.extraShares == 0 && spares-- > 0) {
        Spares.keep(draft, item);
      } else {
        draft.giveBack(item);
      }
    }
  }

  /**
   * Withdraws the prefetched items that are stuck behind an unexpectedly slow handler, because
   * another worker may have a free slot.
   */
  static void withdrawStalled(WorkerDraft draft) {
    Prefetch prefetch = draft.workload.prefetch();
    if (draft.working()
        && draft.items.count(Step.RUNNING) > draft.slots()
        && draft.due(prefetch.stallDeadline(draft.items.hasChunk(), draft.settings))) {
      draft.workload.updatePrefetch(prefetch.stalled(draft.settings, draft.now));
      draft.effect(new WorkerEffect.WithdrawHandlers());
    }
  }
}
