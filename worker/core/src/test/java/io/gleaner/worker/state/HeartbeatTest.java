package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HeartbeatTest extends MachineCase {
  @Test
  void itSaysHowTheItemsBeginThatRun() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    step(new WorkerEvent.JobChanged());
    assertThat(only(LedgerRequest.Renew.class).worker().items()).isEqualTo(Map.of(0L, "item"));
  }

  @Test
  void anOverloadedLedgerGetsHeartbeatsOnlyFromAWorkerWithALease() {
    register();
    for (int slow = 0; slow < 2; slow++) {
      now += 6_000;
      step(new WorkerEvent.Tick());
      LedgerReply renewed = renewed(List.of(), List.of(), ACTIVE);
      step(new WorkerEvent.Answered(only(LedgerRequest.Renew.class), renewed, now - 1_000));
    }
    now += 6_000;
    step(delivered(0, 1));
    assertThat(sent(LedgerRequest.Renew.class)).isEmpty();

    step(new WorkerEvent.Answered(exchange(), granted(7), now));
    assertThat(only(LedgerRequest.Renew.class).held()).hasSize(1);
  }

  @Test
  void aLeaseThatRunsOutIsRefundedAndASlowGrantIsAtFirstReturned() {
    register();
    step(delivered(0, 1));
    answer(exchange(), granted(7));
    now = 14_999;
    step(new WorkerEvent.Tick());
    step(
        new WorkerEvent.HandlerEnded(
            new Grant(0, 7), DONE.as(AttemptOutcome.Kind.FAILED), 14_000_000));
    LedgerRequest.Release release = only(LedgerRequest.Release.class);
    assertThat(release.excuse()).contains("lease could not be renewed");

    answer(release, new LedgerReply.Released(ACTIVE));
    step(new WorkerEvent.Answered(exchange(), granted(8), now - 2_000));
    assertThat(starts()).isEmpty();
    release = only(LedgerRequest.Release.class);
    assertThat(release.started()).isFalse();

    answer(release, new LedgerReply.Released(ACTIVE));
    step(new WorkerEvent.Answered(exchange(), granted(9), now - 2_000));
    assertThat(starts()).containsExactly(new Grant(0, 9));
  }
}
