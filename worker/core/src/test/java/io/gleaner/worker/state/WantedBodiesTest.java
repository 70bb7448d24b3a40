package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.LedgerReply;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limit on item bodies in one request, each of which is in memory several times. */
class WantedBodiesTest extends MachineCase {
  private static final int ITEMS = 6;
  private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);

  WantedBodiesTest() {
    super(settings(1), PrefetchingWorkers.ahead(ITEMS - 1));
  }

  @Test
  void ofLargeOnesOnlySomeGoAtOnce() {
    register();
    WorkerEvent[] all = new WorkerEvent[ITEMS];
    for (int i = 0; i < ITEMS; i++) {
      all[i] = delivered(i, i + 1, MEBIBYTE);
    }
    step(all);
    assertThat(exchange().claims()).hasSize(ITEMS).extracting(Claim::body).containsOnlyNulls();
    answer(exchange(), each(ITEMS, new ClaimOutcome.BodyWanted()));
    assertThat(exchange().claims()).extracting(Claim::index).containsExactly(0L, 1L, 2L, 3L);
    assertThat(exchange().claims()).extracting(Claim::body).containsOnly(MEBIBYTE);
    answer(exchange(), each(4, new ClaimOutcome.OutOfAttempts(/* cancelled= */ false)));
    assertThat(exchange().claims()).extracting(Claim::index).containsExactly(4L, 5L);
  }

  private static LedgerReply each(int many, ClaimOutcome outcome) {
    return new LedgerReply.Exchanged(List.of(), Collections.nCopies(many, outcome), ACTIVE);
  }
}
