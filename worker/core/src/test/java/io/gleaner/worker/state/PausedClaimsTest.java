package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRequest;
import org.junit.jupiter.api.Test;

class PausedClaimsTest extends MachineCase {

  @Test
  void aWaitingItemIsClaimedWhenThePauseEnds() {
    register();
    step(delivered(0, 1), new WorkerEvent.ClaimsPaused(1_000));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
    assertThat(wakeAt()).isEqualTo(1_000);
    now = 1_000;
    step(new WorkerEvent.Tick());
    assertThat(exchange().claims()).hasSize(1);
  }

  @Test
  void heartbeatsAndCommitsContinueDuringAPause() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    step(new WorkerEvent.ClaimsPaused(60_000));
    now = 6_000;
    step(new WorkerEvent.Tick());
    assertThat(only(LedgerRequest.Renew.class).held()).hasSize(1);
    step(ended(0, 7, 6_000_000));
    assertThat(exchange().commits()).hasSize(1);
  }
}
