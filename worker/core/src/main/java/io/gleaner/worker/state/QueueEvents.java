package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.List;
import java.util.function.Predicate;
import org.pcollections.TreePSet;

/**
 * Applies queue events to the worker's state: new deliveries, and the loss of a lane or of the
 * connection.
 */
final class QueueEvents {
  static void apply(WorkerDraft draft, QueueEvent event) {
    if (event instanceof QueueEvent.Delivered delivered) {
      delivered(draft, delivered.delivery());
    } else if (event instanceof QueueEvent.Up) {
      draft.lanes.connected();
    } else if (event instanceof QueueEvent.KeptByLedger) {
      draft.lanes.needNoBarriers();
    } else if (event instanceof QueueEvent.Down) {
      down(draft);
    } else if (event instanceof QueueEvent.Refused refused) {
      draft.lifetime.refuse(String.valueOf(refused.why().getMessage()), draft.now);
    } else if (event instanceof QueueEvent.LaneLost lost) {
      draft.lanes.lost(lost.lane());
      forget(draft, id -> id.lane() == lost.lane());
    } else if (event instanceof QueueEvent.SettingAside begun) {
      draft.lanes.setAside(begun.delivery());
    } else if (event instanceof QueueEvent.Settled done) {
      draft.lanes.settled(done.delivery());
    }
  }

  private static void delivered(WorkerDraft draft, Delivery delivery) {
    long index = delivery.item().index();
    InFlightItem known = draft.items.get(index);
    if (!draft.lanes.credits().containsKey(delivery.id().lane())) {
      // The delivery was in transit when its lane was closed. The queue has requeued it and will
      // deliver it again.
      return;
    }
    if (!draft.working()) {
      draft.effect(new WorkerEffect.GiveBack(delivery.id()));
    } else if (!delivery.uid().equals(draft.session.uid())) {
      draft.effect(new WorkerEffect.SetAside(delivery.id(), "it belongs to another Job"));
    } else if (known != null) {
      // This is a duplicate, or a redelivery after the channel was lost while the item runs here.
      draft.items.put(known.withAnotherDelivery(delivery.id()));
    } else {
      draft.items.put(new InFlightItem(delivery.item(), TreePSet.singleton(delivery.id())));
      boolean changed = Chunk.is(index) != draft.workload.lastGotChunk();
      draft.workload.delivered(Chunk.is(index));
      if (changed) {
        draft.fitPrefetch();
      }
    }
  }

  private static void down(WorkerDraft draft) {
    // Close all lanes, so that a pending request to open one is not carried out on the next
    // connection.
    draft.lanes.credits().keySet().forEach(lane -> draft.effect(new WorkerEffect.CloseLane(lane)));
    draft.lanes.disconnected();
    forget(draft, id -> true);
  }

  /**
   * Forgets lost deliveries, which the queue has requeued. An item without any delivery is dropped
   * too, unless it is running, has an outcome to commit, or is waiting for a ledger reply.
   */
  private static void forget(WorkerDraft draft, Predicate<DeliveryId> lost) {
    for (InFlightItem item : draft.items.values()) {
      List<DeliveryId> gone = item.deliveries.stream().filter(lost).toList();
      if (gone.isEmpty()) {
        continue;
      }
      InFlightItem now = item.withDeliveries(item.deliveries.minusAll(gone));
      if (item.step == Step.WAITING
          || item.step == Step.SETTLED
          || (item.step == Step.PARKED && !item.awaitsSeal())) {
        draft.putOrDrop(now);
      } else {
        draft.items.put(now);
      }
    }
  }
}
