package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.worker.state.InFlightItem.Step;

/**
 * Limits how many chunks a worker holds. One chunk can keep all slots busy, so a worker that took a
 * message for each slot would keep work from the others.
 */
final class ChunkRoom {
  /**
   * The chunks have this many items for each free slot, because a chunk is held until its slowest
   * item has ended.
   */
  private static final int ITEMS_PER_SLOT = 4;

  private ChunkRoom() {}

  /** Returns whether the next deliveries are likely to be chunks that this worker will run. */
  static boolean expectsChunks(WorkerDraft draft) {
    boolean holdsOne =
        draft.items.chunks().stream()
            .anyMatch(chunk -> chunk.step != Step.PARKED && !chunk.lingers);
    return !draft.usesBacklog() && (draft.workload.lastGotChunk() || holdsOne);
  }

  /** Returns how many chunks the worker may hold, including the prefetched ones. */
  static int capacity(WorkerDraft draft) {
    int singles = taken(draft) - takenChunks(draft);
    int free = Math.max(0, draft.slots() - singles);
    int size = Math.max(1, draft.spec().chunk());
    int running = Math.min(free, (ITEMS_PER_SLOT * free + size - 1) / size);
    return running + draft.workload.prefetch().ahead();
  }

  /** Returns how many more chunks may be claimed now. */
  static int forClaims(WorkerDraft draft) {
    return Math.max(0, capacity(draft) - takenChunks(draft));
  }

  /**
   * Returns how many more chunks may be delivered now.
   *
   * @param mayAwaitBarrier how many finished chunks do not count
   */
  static int forDeliveries(WorkerDraft draft, int mayAwaitBarrier) {
    InFlightItems items = draft.items;
    return forClaims(draft)
        - items.countChunks(Step.WAITING)
        - items.countChunks(Step.COMMITTING)
        - items.countChunks(Step.RELEASING)
        - Math.max(0, items.countChunks(Step.SETTLED) - mayAwaitBarrier);
  }

  /** Orders single items by index, and after them chunks by their first items. */
  static long rank(InFlightItem item) {
    return Chunk.is(item.index()) ? Integer.MAX_VALUE - item.index() : item.index();
  }

  private static int taken(WorkerDraft draft) {
    return draft.items.count(Step.RUNNING) + draft.items.count(Step.CLAIMING);
  }

  private static int takenChunks(WorkerDraft draft) {
    return draft.items.countChunks(Step.RUNNING) + draft.items.countChunks(Step.CLAIMING);
  }
}
