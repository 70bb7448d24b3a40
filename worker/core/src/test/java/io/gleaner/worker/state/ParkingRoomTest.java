package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a worker with one slot whose deliveries all wait for their retries. */
class ParkingRoomTest extends MachineCase {
  @Test
  void largeItemsUseUpTheRoomAndTheHeartbeatSaysSo() {
    register();
    Bytes body = Bytes.wrap(new byte[32 << 10]);
    int parked = 0;

    while (effects().stream().anyMatch(WorkerEffect.OpenLane.class::isInstance)) {
      parked++;
      Delivery delivery =
          new Delivery(new DeliveryId(parked, 1), "uid", new WorkItem(parked, body));
      step(new WorkerEvent.OfQueue(new QueueEvent.Delivered(delivery)));
      List<ClaimOutcome> later = List.of(new ClaimOutcome.NotYet(60_000));
      answer(exchange(), new LedgerReply.Exchanged(List.of(), later, ACTIVE));
    }

    assertThat(parked).isEqualTo(512);
    step(new WorkerEvent.JobChanged());
    assertThat(only(LedgerRequest.Renew.class).worker().state()).isEqualTo(WorkerInfo.FULL);
  }
}
