package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.Samples.failed;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.ClaimOutcome.NotYet;
import io.gleaner.ledger.ClaimOutcome.TooSoon;
import io.gleaner.ledger.CommitOutcome.RetryAfter;
import io.gleaner.ledger.CommitOutcome.WaitsAlone;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The part of the ledger's contract about items that keep asking to wait. */
abstract class WaitRules extends PaceRules {
  /** Longer than the retry delay, and too long to pass in real time. */
  private static final long PAUSE = 100_000;

  private static final long ITEMS = 100;

  private long nextGoodItem = ITEMS - 1;

  private static CommitOutcome askToWait(Ledger ledger, Grant grant) {
    Commit ignored = failed(grant, 1, AttemptOutcome.Kind.IGNORED);
    return committed(
        ledger, "a", new Commit(grant, 1, ignored.item(), ignored.outcome(), 500, PAUSE));
  }

  private static CommitOutcome askToWait(Ledger ledger, long index) {
    return askToWait(ledger, granted(ledger, "a", index));
  }

  private void succeed(Ledger ledger) {
    committed(ledger, "b", commit(granted(ledger, "b", nextGoodItem--)));
  }

  /** Lets items ask to wait three times, and returns the answers to their last requests. */
  private List<CommitOutcome> makeSolo(Ledger ledger, long... indexes) {
    List<CommitOutcome> answers = List.of();
    for (int round = 0; round < 3; round++) {
      pass(PAUSE);
      succeed(ledger);
      List<Grant> grants = LongStream.of(indexes).mapToObj(it -> granted(ledger, "a", it)).toList();
      answers = grants.stream().map(grant -> askToWait(ledger, grant)).toList();
      assertThat(summary(ledger).pausedMillis() > 0).isEqualTo(round < 2);
    }
    return answers;
  }

  @Test
  void anItemThatAsksToWaitThreeTimesAmidSuccessesWaitsAloneAndLosesNoAttempt() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    assertThat(makeSolo(ledger, 1)).containsExactly(new WaitsAlone(PAUSE));
    for (int i = 0; i < 5; i++) {
      assertThat(claimed(ledger, "a", claim(1))).isInstanceOf(NotYet.class);
      assertThat(summary(ledger).pausedMillis()).isZero();
      assertThat(summary(ledger).soloWaiters())
          .isEqualTo(new SoloWaiters(1, List.of(1L), Math.min(i, 1)));
      pass(PAUSE);
      Granted again = (Granted) claimed(ledger, "a", claim(1));
      assertThat(again.attempt()).isEqualTo(1);
      assertThat(askToWait(ledger, new Grant(1, again.token()))).isEqualTo(new WaitsAlone(PAUSE));
    }
  }

  @Test
  void aWorkerThatClaimsNothingHearsOfAPause() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    HeardHints heard = new HeardHints();
    connectedAndSubscribed(heard);
    heard.await("connected");
    assertThat(heartbeat(ledger).view().paused()).isFalse();

    askToWait(ledger, 1);

    heard.await("changed");
    assertThat(heartbeat(ledger).view().paused()).isTrue();
    pass(PAUSE);
    assertThat(heartbeat(ledger).view().paused()).isFalse();
  }

  @Test
  void aWorkerHearsOfANewRuleForExitCodes() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    HeardHints heard = new HeardHints();
    connectedAndSubscribed(heard);
    heard.await("connected");
    RetryPolicy waits = new RetryPolicy(3, 0, 0, FailurePolicy.parse("75=Wait:2s"));
    LedgerSpec amended = Specs.of(SPEC.parameters(), LEASE, waits, -1, -1, -1, -1, false);

    ask(ledger, new LedgerRequest.Amend(0, amended));

    heard.await("changed");
    assertThat(heartbeat(ledger).spec()).isEqualTo(amended);
  }

  @Test
  void aSuccessInAChunkEndsGivingWay() {
    Ledger ledger = sealedJob(Specs.chunksOf(SPEC, 8), ITEMS);
    Grant chunk = granted(ledger, "b", Chunk.of(8, 8));
    askToWait(ledger, 1);
    pass(PAUSE);
    askToWait(ledger, 1);
    pass(PAUSE);
    assertThat(claimed(ledger, "a", claim(1))).isInstanceOf(NotYet.class);

    List<Commit> done = List.of(commit(new Grant(8, chunk.token())));
    ask(ledger, LedgerRequest.CommitChunk.part("b", chunk, 8, done));

    assertThat(claimed(ledger, "a", claim(1))).isInstanceOf(Granted.class);
  }

  private static LedgerReply.Renewed heartbeat(Ledger ledger) {
    LedgerRequest renew =
        new LedgerRequest.Renew(Samples.worker("b"), List.of(), true, epoch(ledger));
    return (LedgerReply.Renewed) ask(ledger, renew);
  }

  @Test
  void anOutageKeepsPausingEveryoneEvenItemsThatWaitAlone() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    makeSolo(ledger, 1);
    for (int i = 0; i < 5; i++) {
      pass(10 * PAUSE);
      assertThat(askToWait(ledger, 2)).isInstanceOf(RetryAfter.class);
      assertThat(claimed(ledger, "b", claim(1))).isInstanceOf(TooSoon.class);
      assertThat(claimed(ledger, "b", claim(3))).isInstanceOf(TooSoon.class);
    }
    assertThat(summary(ledger).soloWaiters().indexes()).containsExactly(1L);
  }

  @Test
  void itemsThatWaitAloneShareOneStartForEachSlotAndPause() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    assertThat(makeSolo(ledger, 10, 9, 2))
        .containsExactly(
            new WaitsAlone(PAUSE), new WaitsAlone(2 * PAUSE), new WaitsAlone(3 * PAUSE));
    assertThat(summary(ledger).soloWaiters())
        .isEqualTo(new SoloWaiters(3, List.of(2L, 9L, 10L), 0));
  }

  @Test
  void anItemThatAsksAgainGivesWayUntilAnotherSucceeds() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    HeardHints heard = new HeardHints();
    connectedAndSubscribed(heard);
    heard.await("connected");
    askToWait(ledger, 1);
    pass(PAUSE);
    assertThat(askToWait(ledger, 1)).isEqualTo(new RetryAfter(3 * PAUSE));
    pass(PAUSE);
    assertThat(claimed(ledger, "a", claim(1))).isInstanceOf(NotYet.class);
    assertThat(summary(ledger).soloWaiters().stuck()).isEqualTo(1);

    succeed(ledger);
    heard.await("freed 1");
    assertThat(summary(ledger).soloWaiters().stuck()).isZero();
    granted(ledger, "a", 1);
  }

  @Test
  void anItemGivesWayToASingleOtherAlthoughThereAreSlotsForBoth() {
    Ledger ledger = sealedJob(SPEC, 2);
    ask(ledger, new LedgerRequest.Register(Samples.worker("a")));
    ask(ledger, new LedgerRequest.Register(Samples.worker("b")));
    askToWait(ledger, 0);
    pass(PAUSE);
    assertThat(askToWait(ledger, 0)).isEqualTo(new RetryAfter(3 * PAUSE));
  }

  @Test
  void aLongBlockOfBadItemsGivesWayAndStillPausesTheJob() {
    Ledger ledger = sealedJob(SPEC, 400);
    for (int round = 0; round < 2; round++) {
      pass(PAUSE);
      List<Grant> grants = LongStream.range(0, 120).mapToObj(i -> granted(ledger, "a", i)).toList();
      grants.forEach(grant -> askToWait(ledger, grant));
      assertThat(claimed(ledger, "a", claim(120))).isInstanceOf(TooSoon.class);
    }
    pass(PAUSE);
    for (int index = 0; index < 120; index++) {
      assertThat(claimed(ledger, "a", claim(index))).isInstanceOf(NotYet.class);
    }
    granted(ledger, "a", 120);
  }

  @Test
  void theLastItemDoesNotGiveWaySoThatTheEndOfAnOutageIsNoticed() {
    Ledger ledger = sealedJob(SPEC, 2);
    for (long index : new long[] {0, 0, 1, 1}) {
      askToWait(ledger, index);
      pass(PAUSE);
    }
    granted(ledger, "a", 1);
  }

  @Test
  void anItemThatWaitsAloneIsCancelledAtOnceAndStartsAfreshWhenRetried() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    makeSolo(ledger, 1, 2);
    ask(ledger, new LedgerRequest.Cancel(List.of(1L)));
    assertThat(summary(ledger).soloWaiters()).isEqualTo(new SoloWaiters(1, List.of(2L), 0));
    assertThat(claimed(ledger, "a", new Claim(1, 0, Bytes.utf8("item"), false)))
        .isEqualTo(new ClaimOutcome.OutOfAttempts(/* cancelled= */ true));

    ask(ledger, new LedgerRequest.Retry(0, List.of(1L)));
    assertThat(summary(ledger).soloWaiters().indexes()).containsExactly(2L);
    assertThat(askToWait(ledger, 1)).isInstanceOf(RetryAfter.class);
  }

  @Test
  void anItemThatHasWaitedAloneIsForgottenWhenItSucceeds() {
    Ledger ledger = sealedJob(SPEC, ITEMS);
    makeSolo(ledger, 1);
    pass(PAUSE);
    committed(ledger, "a", commit(granted(ledger, "a", 1)));
    assertThat(summary(ledger).soloWaiters()).isEqualTo(SoloWaiters.NONE);
  }
}
