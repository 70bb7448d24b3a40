package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the deliveries of a lost lane, which the broker requeues and may deliver again. */
class LostDeliveryTest extends MachineCase {
  private static final int CLOSED_LANE = 7;

  private final List<WorkItem> items =
      List.of(new WorkItem(0, Bytes.utf8("one")), new WorkItem(1, Bytes.utf8("two")));

  private WorkerEvent chunkOn(int lane, long tag) {
    Delivery delivery = new Delivery(new DeliveryId(lane, tag), "uid", Chunk.pack(items));
    return new WorkerEvent.OfQueue(new QueueEvent.Delivered(delivery));
  }

  @Test
  void whatWasOnItsWayWhenItsLaneWasClosedIsLeftToTheQueue() {
    register();
    step(chunkOn(CLOSED_LANE, 1));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
  }

  @Test
  void ofAChunkThatHasComeTwiceNoDeliveryGoesWithoutItsItems() {
    register();
    step(chunkOn(1, 1), chunkOn(1, 2));
    List<ClaimOutcome> loose = List.of(new ClaimOutcome.Loose());
    answer(exchange(), new LedgerReply.Exchanged(List.of(), loose, ACTIVE));
    step(new WorkerEvent.BarrierPassed(1));
    assertThat(effects())
        .contains(
            new WorkerEffect.Unpack(new DeliveryId(1, 1), items),
            new WorkerEffect.Unpack(new DeliveryId(1, 2), items))
        .noneMatch(WorkerEffect.Acknowledge.class::isInstance);
  }
}
