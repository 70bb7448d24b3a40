package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.List;

/**
 * Unpacks {@link Chunk}s, that is, publishes their unfinished items as single items before the
 * chunk is acknowledged.
 */
final class Unpacking {
  /**
   * Unpacks the waiting chunks instead of running them. That needs no claim, because the first
   * claim of one of its items makes a chunk loose.
   */
  static void unpackWaiting(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.WAITING)) {
      if (Chunk.is(item.index())) {
        item.deliveries.forEach(id -> unpack(draft, id, Chunk.unpack(item.work)));
        draft.drop(item);
      }
    }
  }

  /**
   * Requests that the given items be published. The delivery that they came from is acknowledged
   * only after that.
   */
  static void unpack(WorkerDraft draft, DeliveryId delivery, List<WorkItem> left) {
    draft.lanes.setAside(delivery);
    draft.effect(new WorkerEffect.Unpack(delivery, left));
  }
}
