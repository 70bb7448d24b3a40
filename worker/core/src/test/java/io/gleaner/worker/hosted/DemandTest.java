package io.gleaner.worker.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.SubmissionTraffic;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DemandTest {
  private final MemoryLedger ledger = new MemoryLedgerServer().connect();
  private final Demand demand = new Demand();

  @Test
  void aTurnThatFailsCountsUntilAnItemRuns() {
    demand.fail(0);
    demand.observe(0, 1, 2 * Demand.WINDOW_MILLIS);
    assertThat(demand.hasFailed()).isTrue();

    demand.observe(1, 1, 3 * Demand.WINDOW_MILLIS);
    assertThat(demand.hasFailed()).isFalse();
  }

  @Test
  void aTurnThatOnlyFindsNothingToRunHasNotFailed() {
    assertThat(demand.observe(0, 1, Demand.WINDOW_MILLIS)).as("begins to rest").isTrue();
    assertThat(demand.hasFailed()).isFalse();
  }

  @Test
  void theErrorOfTheTurnsOwnWorkerCountsAlsoAfterItHasLeft() {
    send(new LedgerRequest.Open("uid", Specs.of("p")));
    send(new LedgerRequest.Register(Samples.worker("a").withError("The queue does not answer.")));
    demand.update(ledger.summary().orElseThrow(), "b");
    assertThat(demand.hasFailed()).isFalse();

    demand.update(ledger.summary().orElseThrow(), "a");
    demand.update(ledger.summary().orElseThrow(), "");
    assertThat(demand.hasFailed()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTurnThatHasRunAnItemWaitsForAStragglerOnlyIfItsJobSpeculates(boolean speculates) {
    send(new LedgerRequest.Open("uid", Specs.speculating(Specs.of("p"), speculates)));
    send(new LedgerRequest.Register(Samples.worker("a")));
    send(new LedgerRequest.Exchange("a", List.of(), List.of(Samples.claim(0)), 0));
    demand.observe(1, 1, 0);

    demand.update(ledger.summary().orElseThrow(), "b");

    assertThat(demand.observe(0, 1, Demand.WINDOW_MILLIS)).as("rests").isEqualTo(!speculates);
  }

  @Test
  void aRetryThatAnotherWorkerHoldsGetsOneTurnForEachFailure() {
    failTheOnlyItemOn("old");

    demand.update(ledger.summary().orElseThrow(), "");
    assertThat(demand.slots(0)).as("before a turn").isOne();

    demand.update(ledger.summary().orElseThrow(), "new");
    demand.update(ledger.summary().orElseThrow(), "");
    assertThat(demand.slots(0)).as("after a turn").isZero();
  }

  @Test
  void aRetryThatNobodyHoldsGetsNoTurnBeforeItIsDue() {
    failTheOnlyItemOn("old");
    send(new LedgerRequest.Leave("old"));

    demand.update(ledger.summary().orElseThrow(), "");

    assertThat(demand.slots(0)).isZero();
  }

  private void failTheOnlyItemOn(String worker) {
    send(new LedgerRequest.Submit("uid", SubmissionTraffic.WITH_RETRIES, "submitter", 1, -1));
    send(new LedgerRequest.Filled(0, 1, "digest"));
    send(new LedgerRequest.Seal(0, 1));
    send(new LedgerRequest.Register(Samples.worker(worker)));
    var claim = new LedgerRequest.Exchange(worker, List.of(), List.of(Samples.claim(0)), 0);
    var reply = (LedgerReply.Exchanged) ledger.send(claim).toCompletableFuture().join();
    Grant grant = new Grant(0, ((ClaimOutcome.Granted) reply.claims().getFirst()).token());
    send(new LedgerRequest.Exchange(worker, List.of(Samples.failed(grant, 1)), List.of(), 0));
  }

  private void send(LedgerRequest request) {
    ledger.send(request).toCompletableFuture().join();
  }
}
