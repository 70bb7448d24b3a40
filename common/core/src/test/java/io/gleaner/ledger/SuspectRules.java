package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ClaimOutcome.BodyWanted;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.ClaimOutcome.Isolate;
import io.gleaner.retry.RetryPolicy;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The part of the ledger's contract about items that are lost together with one worker, where any
 * of them may be the cause.
 */
abstract class SuspectRules extends RefundRules {
  private static final Claim ISOLATED = new Claim(7, 0, null, false, true);

  @Test
  void theSecondLossIsolatesAnItemAndTheThirdExhaustsIt() {
    Ledger ledger = withAttempts(3);
    for (String worker : List.of("a", "b")) {
      register(ledger, worker, 2);
      granted(ledger, worker, 7);
      granted(ledger, worker, 8);
      assertThat(ask(ledger, new LedgerRequest.Revoke(0, worker)))
          .isEqualTo(new LedgerReply.Revoked(List.of(7L, 8L)));
    }
    register(ledger, "c", 2);
    assertThat(claimed(ledger, "c", claim(7))).isEqualTo(new Isolate());
    assertThat(((Granted) claimed(ledger, "c", ISOLATED)).attempt()).isEqualTo(3);
    ask(ledger, new LedgerRequest.Revoke(0, "c"));

    register(ledger, "d", 2);
    assertThat(claimed(ledger, "d", claim(7))).isEqualTo(new BodyWanted());
    assertThat(claimed(ledger, "d", claim(8))).isEqualTo(new Isolate());
  }

  @ParameterizedTest
  @CsvSource({"true, 1, 3", "true, 2, 3", "false, 2, 10"})
  void aJobThatLimitsLossesGivesAnItemUpAfterThree(boolean limits, int slots, int losses) {
    String parameters = LedgerParameters.ofItems("lines").withLimitedLosses(limits).text();
    Ledger ledger =
        opened(Specs.of(parameters, LEASE, new RetryPolicy(10, 0, 0), -1, -1, -1, -1, false));
    for (int i = 0; i < losses; i++) {
      register(ledger, "a", slots);
      assertThat(claimed(ledger, "a", ISOLATED)).isInstanceOf(Granted.class);
      ask(ledger, new LedgerRequest.Revoke(0, "a"));
    }

    claimed(ledger, "b", new Claim(7, 0, Bytes.EMPTY, false));

    assertThat(reading(ledger).deadLetters(0, 1).get(0).letter().attempts()).isEqualTo(losses);
  }

  @Test
  void anAttemptBesideOthersIsNeverTheLast() {
    Ledger ledger = withAttempts(1);
    register(ledger, "a", 2);
    granted(ledger, "a", 7);
    pass(LEASE + 1);

    register(ledger, "b", 2);
    assertThat(((Granted) claimed(ledger, "b", claim(7))).attempt()).isEqualTo(1);
    pass(LEASE + 1);

    register(ledger, "c", 2);
    assertThat(claimed(ledger, "c", claim(7))).isEqualTo(new Isolate());
    assertThat(((Granted) claimed(ledger, "c", ISOLATED)).attempt()).isEqualTo(1);
    pass(LEASE + 1);
    assertThat(claimed(ledger, "d", claim(7))).isEqualTo(new BodyWanted());
  }

  @Test
  void aWorkerWithOneSlotIsolatesEveryItem() {
    Ledger ledger = withAttempts(1);
    register(ledger, "a", 1);
    granted(ledger, "a", 7);
    ask(ledger, new LedgerRequest.Revoke(0, "a"));

    assertThat(claimed(ledger, "b", claim(7))).isEqualTo(new BodyWanted());
  }

  @Test
  void inOneSlotOnlyABatchAndARestartLeaveALossUncounted() {
    Ledger ledger = withAttempts(3);
    Claim inBatch = new Claim(7, 0, null, true);
    assertThat(loseInOneSlot(ledger, inBatch)).isEqualTo(1);
    assertThat(claimed(ledger, "b", inBatch)).isEqualTo(new ClaimOutcome.Suspect());
    assertThat(loseInOneSlot(ledger, claim(7))).isEqualTo(1);

    // Redis ends right after this grant, so the item starts and kills its worker in the outage.
    register(ledger, "b", 1);
    assertThat(((Granted) claimed(ledger, "b", claim(7))).attempt()).isEqualTo(2);
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(false));
    ask(ledger, new LedgerRequest.Revoke(0, "b"));
    assertThat(claimed(ledger, "c", claim(7))).isInstanceOf(ClaimOutcome.TooSoon.class);
    pass(LEASE + 1);

    assertThat(loseInOneSlot(ledger, claim(7))).isEqualTo(2);
    assertThat(loseInOneSlot(ledger, claim(7))).isEqualTo(3);
    assertThat(claimed(ledger, "c", claim(7))).isEqualTo(new BodyWanted());
  }

  @Test
  void onlyTheSecondDeathOfAWholeRunIsolatesAnItemAndTheThirdEndsIt() {
    Ledger ledger = withAttempts(1);
    for (String worker : List.of("a", "b")) {
      register(ledger, worker, 2);
      granted(ledger, worker, 7);
      pretendRestart();
      ask(ledger, new LedgerRequest.Recover(true));
    }

    register(ledger, "c", 2);
    assertThat(claimed(ledger, "c", claim(7))).isEqualTo(new Isolate());
    assertThat(claimed(ledger, "c", ISOLATED)).isInstanceOf(Granted.class);
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(true));
    assertThat(claimed(ledger, "d", claim(7))).isEqualTo(new BodyWanted());
  }

  @Test
  void releasesThatCountBlameNoNeighbour() {
    Ledger ledger = withAttempts(1);
    register(ledger, "a", 2);
    for (int i = 0; i < Workers.FREE_RELEASES + 2; i++) {
      ask(ledger, new LedgerRequest.Release("a", List.of(granted(ledger, "a", 7)), true));
    }

    assertThat(claimed(ledger, "a", claim(7))).isEqualTo(new Isolate());

    Grant last = new Grant(7, ((Granted) claimed(ledger, "a", ISOLATED)).token());
    ask(ledger, new LedgerRequest.Release("a", List.of(last), true));
    claimed(ledger, "a", new Claim(7, 0, Bytes.EMPTY, false));
    assertThat(reading(ledger).deadLetters(0, 1).get(0).letter().error())
        .isEqualTo(Workers.STOPPED);
  }

  /** Grants a claim to a worker with one slot, which then dies. Returns the attempt's number. */
  private static int loseInOneSlot(Ledger ledger, Claim claim) {
    register(ledger, "a", 1);
    int attempt = ((Granted) claimed(ledger, "a", claim)).attempt();
    ask(ledger, new LedgerRequest.Revoke(0, "a"));
    return attempt;
  }

  private Ledger withAttempts(int attempts) {
    return opened(Specs.of("p", LEASE, new RetryPolicy(attempts, 0, 0), -1, -1, -1, -1, false));
  }

  private static void register(Ledger ledger, String worker, int slots) {
    ask(
        ledger,
        new LedgerRequest.Register(
            new WorkerInfo(worker, "host", 1, "idle", 0, 0, slots, Collections.emptySortedMap())));
  }
}
