package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.List;
import org.pcollections.TreePSet;

/**
 * Runs the items of a chunk one by one when its Job has been given a rate. The worker parks the
 * chunk's delivery, and claims its items as if they had been offered. Unpacking would not do:
 * RabbitMQ delivers unpacked items last, so nothing would run until the whole queue was unpacked.
 */
final class OpenedChunks {
  private OpenedChunks() {}

  /** Handles the answer that a chunk is loose, by opening or else by unpacking it. */
  static void loose(WorkerDraft draft, InFlightItem chunk) {
    List<WorkItem> items = Chunk.unpack(chunk.work);
    if (!draft.spec().hasRate() || chunk.opened || chunk.deliveries.isEmpty()) {
      Acknowledgements.settle(draft, chunk.withItemsToPublish(items));
      return;
    }
    for (WorkItem work : items) {
      if (draft.items.get(work.index()) == null) {
        InFlightItem item = new InFlightItem(work, TreePSet.empty());
        item.offered = true;
        draft.items.put(item);
      }
    }
    // No other worker can run these items meanwhile, so the time is limited.
    InFlightItem parked = chunk.parkedUntil(draft.now + draft.shortLeaseMillis());
    parked.opened = true;
    draft.items.put(parked);
  }

  /**
   * Wakes an opened chunk once its items have run, its time is up or the rate is lifted. The chunk
   * is then claimed again, and acknowledged, or unpacked if an item is unfinished. Called in every
   * step.
   */
  static void close(WorkerDraft draft) {
    for (InFlightItem chunk : draft.items.chunks()) {
      if (!chunk.opened) {
        continue;
      }
      long first = Chunk.first(chunk.index(), draft.spec().chunk());
      List<InFlightItem> items = draft.items.between(first, first + draft.spec().chunk());
      if (chunk.step != Step.PARKED) {
        items.stream()
            .filter(item -> item.step == Step.WAITING && item.offered && item.deliveries.isEmpty())
            .forEach(draft::drop);
      } else if (items.isEmpty() || !draft.spec().hasRate()) {
        draft.items.put(chunk.unparked());
      }
    }
  }
}
