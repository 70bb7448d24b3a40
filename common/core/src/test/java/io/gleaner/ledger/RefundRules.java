package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static io.gleaner.ledger.Samples.failed;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.ClaimOutcome.OutOfAttempts;
import io.gleaner.retry.RetryPolicy;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Attempts that end through no fault of their item are given back, up to a limit. */
abstract class RefundRules extends WaitRules {
  private static final String REASON = "its node was taken away";

  @Test
  void aCommitCanAskForARefund() {
    Ledger ledger = withOneAttempt();

    useAllRefunds(
        ledger, grant -> committed(ledger, "a", failed(grant, 1, AttemptOutcome.Kind.REFUNDED)));

    assertThat(reading(ledger).deadLetters(0, 1).get(0).letter().attempts()).isEqualTo(1);
  }

  @Test
  void aReleaseWithAnExcuseIsRefunded() {
    Ledger ledger = withOneAttempt();

    useAllRefunds(
        ledger, grant -> ask(ledger, new LedgerRequest.Release("a", List.of(grant), true, REASON)));

    assertFailsWithTheReason(ledger);
  }

  @Test
  void aRevocationCanAskForARefund() {
    Ledger ledger = withOneAttempt();

    useAllRefunds(ledger, grant -> ask(ledger, new LedgerRequest.Revoke(0, "a", REASON, true)));

    assertFailsWithTheReason(ledger);
  }

  @Test
  void theExpiredLeasesOfAnExcusedWorkerAreRefunded() {
    Ledger ledger = withOneAttempt();
    ask(ledger, new LedgerRequest.Excuse(0, "a", REASON));

    useAllRefunds(ledger, grant -> pass(LEASE + 1));

    assertFailsWithTheReason(ledger);
  }

  @Test
  void theReleasesOfAnExcusedWorkerAreRefunded() {
    Ledger ledger = withOneAttempt();
    ask(ledger, new LedgerRequest.Excuse(0, "a", REASON));

    useAllRefunds(
        ledger, grant -> ask(ledger, new LedgerRequest.Release("a", List.of(grant), true)));

    assertFailsWithTheReason(ledger);
  }

  @Test
  void anExcusedWorkerThatDiesWithTheWholeRunCostsNoAttempt() {
    Ledger ledger = withOneAttempt();
    ask(ledger, new LedgerRequest.Excuse(0, "a", REASON));
    granted(ledger, "a", 7);
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(true));

    assertThat(((Granted) claimed(ledger, "b", claim(7))).attempt()).isEqualTo(1);
  }

  @Test
  void aRevocationWithoutARefundOverridesTheExcuse() {
    Ledger ledger = withOneAttempt();
    ask(ledger, new LedgerRequest.Excuse(0, "a", "another reason"));
    granted(ledger, "a", 7);

    ask(ledger, new LedgerRequest.Revoke(0, "a", REASON, false));

    assertFailsWithTheReason(ledger);
  }

  @Test
  void aGrantSaysHowOftenTheItemRanOutOfMemory() {
    Ledger ledger = opened(Specs.of("p", LEASE, new RetryPolicy(9, 0, 0), -1, -1, -1, -1, false));
    for (String reason : List.of("out of memory: a", REASON, "out of memory: b")) {
      granted(ledger, "a", 7);
      ask(ledger, new LedgerRequest.Revoke(0, "a", reason, false));
    }

    assertThat(((Granted) claimed(ledger, "a", claim(7))).outOfMemory()).isEqualTo(2);
    assertThat(((Granted) claimed(ledger, "a", claim(8))).outOfMemory()).isZero();
  }

  @Test
  void anItemContinuesFromCheckpointsALimitedNumberOfTimes() {
    Ledger ledger = withOneAttempt();
    for (int i = 0; i < LedgerSpec.MAX_CONTINUATIONS; i++) {
      assertThat(stopWithCheckpoint(ledger)).isEqualTo(new CommitOutcome.RetryAfter(0));
    }

    assertThat(stopWithCheckpoint(ledger)).isEqualTo(new CommitOutcome.Committed());
    assertThat(reading(ledger).deadLetters(0, 1).get(0).letter().attempts()).isEqualTo(1);
    assertThat(reading(ledger).summary().orElseThrow().continuations())
        .isEqualTo(LedgerSpec.MAX_CONTINUATIONS);
  }

  @Test
  void continuingFromACheckpointUsesNoRefund() {
    Ledger ledger = withOneAttempt();
    assertThat(stopWithCheckpoint(ledger)).isEqualTo(new CommitOutcome.RetryAfter(0));
    useAllRefunds(ledger, grant -> ask(ledger, new LedgerRequest.Revoke(0, "a", REASON, true)));
    assertFailsWithTheReason(ledger);
  }

  private static CommitOutcome stopWithCheckpoint(Ledger ledger) {
    return committed(
        ledger, "a", failed(granted(ledger, "a", 7), 1, AttemptOutcome.Kind.CHECKPOINTED));
  }

  /** Ends attempts at item 7 until one has counted. All of them must be its first attempt. */
  private static void useAllRefunds(Ledger ledger, Consumer<Grant> end) {
    for (int i = 0; i <= LedgerSpec.MAX_REFUNDS; i++) {
      Granted granted = (Granted) claimed(ledger, "a", claim(7));
      assertThat(granted.attempt()).isEqualTo(1);
      end.accept(new Grant(7, granted.token()));
    }
  }

  private static void assertFailsWithTheReason(Ledger ledger) {
    assertThat(claimed(ledger, "b", new Claim(7, 0, Bytes.EMPTY, false)))
        .isEqualTo(new OutOfAttempts(/* cancelled= */ false));
    assertThat(reading(ledger).deadLetters(0, 1).get(0).letter().error()).isEqualTo(REASON);
  }

  private Ledger withOneAttempt() {
    return opened(Specs.of("p", LEASE, new RetryPolicy(1, 0, 0), -1, -1, -1, -1, false));
  }
}
