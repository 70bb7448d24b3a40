package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.Samples.failed;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.ClaimOutcome.Loose;
import io.gleaner.ledger.ClaimOutcome.TooSoon;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The part of the ledger's contract about rate limits and the pauses that exit codes ask for. */
abstract class PaceRules extends OneOfTwoRules {
  /** A gap between starts so long that it never passes in real time, even on a slow machine. */
  private static final long STEP = 60_000;

  private static final LedgerSpec PACED = Specs.paced(SPEC, STEP * 1_000);

  private static void assertTooSoon(ClaimOutcome outcome, long longest) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            TooSoon.class, wait -> assertThat(wait.waitMillis()).isBetween(1L, longest));
  }

  @Test
  void aRateLetsOneStartInEachStepWhicheverWorkerAsks() {
    Ledger ledger = opened(PACED);
    granted(ledger, "a", 1);
    assertTooSoon(claimed(ledger, "a", claim(2)), STEP);
    assertTooSoon(claimed(ledger, "b", claim(3)), STEP);
    pass(STEP);
    List<ClaimOutcome> both =
        exchanged(ledger, "b", List.of(), List.of(claim(3), claim(4))).claims();
    assertThat(both.get(0)).isInstanceOf(Granted.class);
    assertTooSoon(both.get(1), STEP);
  }

  @Test
  void whatWasNotStartedInAPauseIsNotMadeUpFor() {
    Ledger ledger = opened(PACED);
    granted(ledger, "a", 1);
    pass(100 * STEP);
    granted(ledger, "a", 2);
    assertTooSoon(claimed(ledger, "a", claim(3)), STEP);
  }

  @Test
  void anItemThatHasWaitedSinceItsGrantTakesATurnLikeAClaim() {
    Ledger ledger = opened(PACED);
    granted(ledger, "a", 1);
    assertThat(((LedgerReply.Turn) ask(ledger, new LedgerRequest.TakeTurn())).waitMillis())
        .isBetween(1L, STEP);

    pass(STEP);
    assertThat(ask(ledger, new LedgerRequest.TakeTurn())).isEqualTo(new LedgerReply.Turn(0));
    assertTooSoon(claimed(ledger, "b", claim(2)), 2 * STEP);
  }

  @Test
  void aClaimRepeatedByItsHolderIsNoStart() {
    Ledger ledger = opened(PACED);
    ClaimOutcome first = claimed(ledger, "a", claim(1));
    assertThat(claimed(ledger, "a", claim(1))).isEqualTo(first);
  }

  @Test
  void anotherRateCountsFromTheLastStartOn() {
    Ledger ledger = opened(PACED);
    granted(ledger, "a", 1);
    ask(ledger, new LedgerRequest.Amend(0, Specs.paced(SPEC, 2 * STEP * 1_000)));
    pass(STEP);
    assertTooSoon(claimed(ledger, "a", claim(2)), STEP);
    ask(ledger, new LedgerRequest.Amend(0, SPEC));
    granted(ledger, "a", 2);
    granted(ledger, "a", 3);
  }

  @Test
  void whoWaitsForItsTurnHearsOfAnotherRate() {
    Ledger ledger = opened(PACED);
    HeardHints heard = new HeardHints();
    connectedAndSubscribed(heard);
    heard.await("connected");
    ask(ledger, new LedgerRequest.Amend(0, SPEC));
    heard.await("changed");
  }

  @Test
  void theRateAloneCanBeChanged() {
    Ledger ledger = opened(SPEC);
    HeardHints heard = new HeardHints();
    connectedAndSubscribed(heard);
    heard.await("connected");

    ask(ledger, new LedgerRequest.SetRate(0, PACED.stepMicros()));

    heard.await("changed");
    assertThat(ask(ledger, new LedgerRequest.Open("uid-1", SPEC)))
        .isEqualTo(new LedgerReply.Taken(PACED));
    granted(ledger, "a", 1);
    assertTooSoon(claimed(ledger, "a", claim(2)), STEP);
    ask(ledger, new LedgerRequest.SetRate(0, 0));
    granted(ledger, "a", 2);
  }

  @Test
  void anIgnoredFailureMayStopAllStartsForAWhile() {
    Ledger ledger = opened(SPEC);
    Commit ignored = failed(granted(ledger, "a", 1), 1, AttemptOutcome.Kind.IGNORED);
    Grant running = granted(ledger, "b", 2);
    committed(
        ledger, "a", new Commit(ignored.grant(), 1, ignored.item(), ignored.outcome(), 0, STEP));
    assertThat(committed(ledger, "b", commit(running))).isEqualTo(new CommitOutcome.Committed());
    assertTooSoon(claimed(ledger, "b", claim(3)), STEP);
    pass(STEP);
    assertThat(((Granted) claimed(ledger, "b", claim(1))).attempt()).isEqualTo(1);
    granted(ledger, "b", 3);
  }

  @Test
  void aChunkOfAJobThatWasGivenARateIsTakenApart() {
    Ledger ledger = opened(Specs.chunksOf(PACED, 8));
    assertThat(claimed(ledger, "a", claim(Chunk.of(8, 8)))).isEqualTo(new Loose());
    granted(ledger, "a", 8);
  }
}
