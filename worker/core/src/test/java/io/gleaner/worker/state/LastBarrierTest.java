package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the Job's end needs no extra barrier, because each can take a second or more. */
class LastBarrierTest extends MachineCase {
  private static final JobView COMPLETE = new JobView(Phase.COMPLETE, "", true, false, 1);

  @Test
  void theBarrierOfTheLastItemIsTheEndsToo() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    step(ended(0, 7, 1_000_000));
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), COMPLETE));
    assertThat(effects()).contains(new WorkerEffect.Barrier(1));
    step(new WorkerEvent.BarrierPassed(1));
    assertThat(effects())
        .startsWith(
            new WorkerEffect.Acknowledge(new DeliveryId(1, 1)),
            new WorkerEffect.Send(new LedgerRequest.Leave("a")));
  }
}
