package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A worker of four slots that runs item 0 when it learns that items 1 and 2 must run alone. */
class IsolationTest extends MachineCase {
  private static final long LONG = 10_000_000;

  IsolationTest() {
    super(settings(4), MachineState.START);
  }

  @BeforeEach
  void meetTwoSuspects() {
    register();
    step(delivered(0, 1), delivered(1, 2), delivered(2, 3));
    List<ClaimOutcome> answers =
        List.of(
            new ClaimOutcome.Granted(7, 1), new ClaimOutcome.Isolate(), new ClaimOutcome.Isolate());
    answer(exchange(), new LedgerReply.Exchanged(List.of(), answers, ACTIVE));
  }

  @Test
  void itKeepsOneSuspectAndTakesNothingMore() {
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
    assertThat(effects())
        .contains(new WorkerEffect.GiveBack(new DeliveryId(1, 3)), new WorkerEffect.CancelLane(1))
        .doesNotContain(new WorkerEffect.GiveBack(new DeliveryId(1, 2)));
  }

  @Test
  void theSuspectStartsAfterTheOthersAndNothingStartsBesideIt() {
    step(ended(0, 7, LONG));
    assertThat(exchange().claims())
        .extracting(Claim::index, Claim::isolated, Claim::batch)
        .containsExactly(tuple(1L, true, false));
    answer(exchange(), committedAnd(new ClaimOutcome.Granted(8, 3)));
    assertThat(starts()).containsExactly(new Grant(1, 8));

    step(delivered(3, 4));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
    assertThat(effects()).containsExactly(new WorkerEffect.GiveBack(new DeliveryId(1, 4)));

    step(ended(1, 8, LONG));
    assertThat(effects()).hasAtLeastOneElementOfType(WorkerEffect.OpenLane.class);
  }

  @Test
  void aSuspectThatAnotherWorkerHasTakenBlocksNothing() {
    step(ended(0, 7, LONG));
    answer(exchange(), committedAnd(new ClaimOutcome.HeldByAnother(15_000)));

    assertThat(effects()).hasAtLeastOneElementOfType(WorkerEffect.OpenLane.class);
  }

  @Test
  void theSuspectAlsoWaitsForTheWorkersOfOtherJobs() {
    step(new WorkerEvent.NeighboursChanged(true), ended(0, 7, LONG));
    LedgerRequest.Exchange commit = exchange();
    assertThat(commit.claims()).isEmpty();
    answer(
        commit,
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();

    step(new WorkerEvent.NeighboursChanged(false));

    assertThat(exchange().claims()).extracting(Claim::index).containsExactly(1L);
  }

  private static LedgerReply committedAnd(ClaimOutcome claim) {
    return new LedgerReply.Exchanged(
        List.of(new CommitOutcome.Committed()), List.of(claim), ACTIVE);
  }
}
