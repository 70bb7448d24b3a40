package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker with one slot, in a Job on several hosts. */
class HostSteeringTest extends MachineCase {
  private static final long LONG = 10_000_000;

  @Test
  void aPausedWorkerReturnsItsDeliveryAndConsumesNothingUntilThePauseEnds() {
    register();
    step(delivered(0, 1));
    answer(exchange(), answered(new ClaimOutcome.HostPaused(2_000, true)));
    assertThat(effects())
        .contains(
            new WorkerEffect.GiveBack(new DeliveryId(1, 1)),
            new WorkerEffect.CancelLane(1),
            new WorkerEffect.HostLeftOut());
    step(new WorkerEvent.Offered());
    assertThat(effects()).isEmpty();

    now = wakeAt();
    step(new WorkerEvent.Tick());
    assertThat(now).isEqualTo(2_001);
    assertThat(effects()).contains(new WorkerEffect.OpenLane(2, 1));
  }

  @Test
  void anOfferedItemGetsTheNextFreeSlotWithoutADelivery() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    step(new WorkerEvent.Offered());
    assertThat(sent(LedgerRequest.TakeOffers.class)).isEmpty();

    step(ended(0, 7, LONG));
    LedgerRequest commit = exchange();
    answer(
        only(LedgerRequest.TakeOffers.class),
        new LedgerReply.Offers(List.of(new WorkItem(9, Bytes.EMPTY))));
    step(delivered(1, 2));
    answer(
        commit,
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
    answer(exchange(), answered(new ClaimOutcome.Suspect()));
    answer(exchange(), granted(8));
    assertThat(starts()).containsExactly(new Grant(9, 8));
  }

  private static LedgerReply answered(ClaimOutcome claim) {
    return new LedgerReply.Exchanged(List.of(), List.of(claim), ACTIVE);
  }
}
