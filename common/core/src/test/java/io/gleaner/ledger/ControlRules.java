package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.Samples.failed;
import static io.gleaner.ledger.Samples.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.LedgerReading.PendingStep;
import io.gleaner.retry.RetryPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The part of the ledger's contract about cancelling items and draining a Job. */
abstract class ControlRules extends EndingRules {
  private static final Bytes BODY = Bytes.utf8("body");
  private static final RetryPolicy ONE_ATTEMPT = new RetryPolicy(1, 0, 0);

  private static List<ItemState> cancel(Ledger ledger, Long... indexes) {
    return ((LedgerReply.Cancelling) ask(ledger, new LedgerRequest.Cancel(List.of(indexes))))
        .items();
  }

  private static void bury(Ledger ledger, long index) {
    assertThat(claimed(ledger, "a", claim(index))).isEqualTo(new ClaimOutcome.BodyWanted());
    assertThat(claimed(ledger, "a", new Claim(index, 0, BODY, false)))
        .isEqualTo(new ClaimOutcome.OutOfAttempts(/* cancelled= */ true));
  }

  private static List<Long> toStop(Ledger ledger, Grant grant) {
    LedgerReply.Renewed reply =
        renew(ledger, "a", List.of(new LedgerRequest.Held(grant, 1, false, true)), true);
    assertThat(reply.held()).containsExactly(true);
    return reply.cancelling();
  }

  @Test
  void aCancelledItemThatWaitsBecomesADeadLetterInsteadOfStarting() {
    Ledger ledger = sealedJob(SPEC, 3);
    committed(ledger, "a", failed(granted(ledger, "a", 1), 1));
    assertThat(cancel(ledger, 0L, 1L)).containsOnly(ItemState.WAITING);
    bury(ledger, 0);
    // The retry delay is not over.
    bury(ledger, 1);
    List<DeadLetter> letters =
        reading(ledger).deadLetters(0, 9).stream()
            .map(LedgerReading.NumberedDeadLetter::letter)
            .toList();
    assertThat(letters).extracting(DeadLetter::error).containsOnly(DeadLetter.CANCELLED);
    assertThat(letters).extracting(DeadLetter::attempts).containsExactly(0, 1);
    assertThat(summary(ledger).cancelled()).isEqualTo(2);
    assertThat(reading(ledger).indexesAwaiting(PendingStep.CANCEL)).isEmpty();
  }

  @Test
  void theHolderOfACancelledItemIsToldAndKeepsItsLeaseUntilItCommits() {
    Ledger ledger = sealedJob(SPEC, 2);
    Grant grant = granted(ledger, "a", 0);
    assertThat(toStop(ledger, grant)).isEmpty();
    assertThat(cancel(ledger, 0L)).containsExactly(ItemState.RUNNING);
    assertThat(toStop(ledger, grant)).containsExactly(0L);
    assertThat(committed(ledger, "a", failed(grant, 1, Kind.CANCELLED)))
        .isEqualTo(new CommitOutcome.Committed());
    assertThat(cancel(ledger, 0L)).containsExactly(ItemState.CANCELLED);
  }

  @Test
  void anItemThatFinishesBeforeItsWorkerIsToldKeepsItsResult() {
    Ledger ledger = sealedJob(SPEC, 2);
    Grant grant = granted(ledger, "a", 0);
    cancel(ledger, 0L);
    committed(ledger, "a", commit(grant));
    assertThat(cancel(ledger, 0L)).containsExactly(ItemState.DONE);
    assertThat(reading(ledger).indexesAwaiting(PendingStep.CANCEL)).isEmpty();
  }

  @Test
  void theLeaderBuriesOnlyCancelledItemsThatNobodyHolds() {
    Ledger ledger = sealedJob(Specs.chunksOf(SPEC, 8), 16);
    granted(ledger, "a", Chunk.of(0, 8));
    cancel(ledger, 3L, 9L);
    ask(
        ledger,
        new LedgerRequest.BuryCancelled(
            0, List.of(new WorkItem(3, BODY), new WorkItem(9, BODY), new WorkItem(10, BODY))));
    assertThat(reading(ledger).deadLetters(0, 9))
        .extracting(LedgerReading.NumberedDeadLetter::index)
        .containsExactly(9L);
    assertThat(claimed(ledger, "b", claim(Chunk.of(8, 8)))).isEqualTo(new ClaimOutcome.Loose());
  }

  @Test
  void anUnknownItemLeavesAllOthersAsTheyAre() {
    Ledger ledger = sealedJob(SPEC, 2);
    assertThat(cancel(ledger, 0L, 2L)).containsExactly(ItemState.WAITING, ItemState.UNKNOWN);
    granted(ledger, "a", 0);
  }

  @Test
  void aChunkWithACancelledItemIsSplitOrNeverGranted() {
    Ledger ledger = sealedJob(Specs.chunksOf(SPEC, 8), 16);
    Grant running = granted(ledger, "a", Chunk.of(0, 8));
    assertThat(cancel(ledger, 3L, 9L)).containsExactly(ItemState.RUNNING, ItemState.WAITING);
    assertThat(toStop(ledger, running)).containsExactly(running.index());
    assertThat(claimed(ledger, "b", claim(Chunk.of(8, 8)))).isEqualTo(new ClaimOutcome.Loose());
    bury(ledger, 9);
    granted(ledger, "b", 8);
  }

  @Test
  void cancelledItemsDoNotStopTheOthersButCountInTheVerdict() {
    Ledger ledger = sealedJob(Specs.of("p", LEASE, ONE_ATTEMPT, 0, -1, -1, -1, false), 2);
    cancel(ledger, 0L);
    bury(ledger, 0);
    committed(ledger, "a", commit(granted(ledger, "a", 1)));
    assertThat(summary(ledger).view().reason()).isEqualTo(JobEnd.FAILED_ITEMS);
  }

  @Test
  void aRetryPutsACancelledItemBackOrWithdrawsItsCancellation() {
    Ledger ledger = sealedJob(Specs.of("p", LEASE, ONE_ATTEMPT, -1, -1, -1, -1, false), 2);
    Grant stopped = granted(ledger, "a", 1);
    cancel(ledger, 0L, 1L);
    bury(ledger, 0);
    ask(ledger, new LedgerRequest.Retry(0, List.of()));
    assertThat(summary(ledger).cancelled()).isZero();
    assertThat(committed(ledger, "a", failed(stopped, 1, Kind.CANCELLED)))
        .isEqualTo(new CommitOutcome.RetryAfter(0));
    granted(ledger, "a", 0);
    granted(ledger, "a", 1);
  }

  @Test
  void anItemOfAnEndedJobIsMarkedOnlyOnRequestAndStaysSoThroughARetryOfOthers() {
    Ledger ledger = sealedJob(SPEC, 3);
    ask(ledger, new LedgerRequest.Fail(0, JobView.CANCELLED));
    cancel(ledger, 0L);
    ask(ledger, new LedgerRequest.Cancel(List.of(1L), /* evenIfEnded= */ true));
    ask(ledger, new LedgerRequest.Retry(0, List.of(2L)));
    granted(ledger, "a", 0);
    bury(ledger, 1);
  }

  @Test
  void anItemThatTheEndOfItsJobInterruptedLosesNoAttempt() {
    Ledger ledger = sealedJob(Specs.of("p", LEASE, ONE_ATTEMPT, -1, -1, -1, -1, false), 1);
    Grant grant = granted(ledger, "a", 0);
    ask(ledger, new LedgerRequest.Fail(0, JobView.CANCELLED));
    ask(ledger, new LedgerRequest.Release("a", List.of(grant), true));
    ask(ledger, new LedgerRequest.Retry(0, List.of()));
    granted(ledger, "b", 0);
  }

  @Test
  void aDrainingJobGrantsNothingAndIsSuspendedWhenItsLastRunningItemEnds() {
    Ledger ledger = sealedJob(SPEC, 2);
    ask(ledger, new LedgerRequest.Register(worker("a")));
    Grant grant = granted(ledger, "a", 0);
    ask(ledger, new LedgerRequest.Drain(0));
    assertThat(claimed(ledger, "b", claim(1))).isEqualTo(new ClaimOutcome.Suspended());
    assertThat(summary(ledger).view())
        .isEqualTo(new JobView(Phase.ACTIVE, "", false, false, 1, true, false));
    assertThat(exchanged(ledger, "a", List.of(commit(grant)), List.of()).view())
        .isEqualTo(new JobView(Phase.ACTIVE, "", false, true, 1));
  }

  @Test
  void aDrainDoesNotWaitForADeadWorker() {
    Ledger ledger = sealedJob(SPEC, 1);
    ask(ledger, new LedgerRequest.Register(worker("a")));
    granted(ledger, "a", 0);
    ask(ledger, new LedgerRequest.Drain(0));
    pass(LEASE + 1);
    assertThat(summary(ledger).view().suspended()).isTrue();
  }

  @Test
  void aJobWhoseLastItemEndsDuringADrainCompletes() {
    Ledger ledger = sealedJob(SPEC, 1);
    ask(ledger, new LedgerRequest.Register(worker("a")));
    Grant grant = granted(ledger, "a", 0);
    ask(ledger, new LedgerRequest.Drain(0));
    committed(ledger, "a", commit(grant));
    assertThat(summary(ledger).view()).isEqualTo(new JobView(Phase.COMPLETE, "", true, false, 1));
  }
}
