package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a worker whose Job limits when items may start. */
class PaceTest extends MachineCase {
  private static final LedgerSpec FIVE_A_SECOND = Specs.paced(Specs.of("{}"), 200_000);
  private static final AttemptOutcome BUSY =
      new AttemptOutcome(
          AttemptOutcome.Kind.FAILED,
          75,
          Bytes.EMPTY,
          "busy",
          "",
          0,
          5,
          List.of(),
          OutputFile.NONE);

  PaceTest() {
    super(settings(4), MachineState.START);
  }

  private void exchanged(ClaimOutcome... outcomes) {
    answer(exchange(), new LedgerReply.Exchanged(List.of(), List.of(outcomes), ACTIVE));
  }

  /** Delivers the first four items on the first lane, and each other on the next lane. */
  private static WorkerEvent deliveredWithinCredit(int index) {
    return deliveredOnLane(Math.max(1, index - 2), index);
  }

  private List<Long> claimed() {
    return sent(LedgerRequest.Exchange.class)
        .flatMap(exchange -> exchange.claims().stream())
        .map(Claim::index)
        .toList();
  }

  @Test
  void whatMayNotStartYetStaysAtHandAndIsClaimedWhenItsTurnComes() {
    register(FIVE_A_SECOND);
    step(delivered(0, 1), delivered(1, 2), delivered(2, 3), delivered(3, 4));
    assertThat(claimed()).containsExactly(0L, 1L);
    exchanged(new ClaimOutcome.Granted(10, 1), new ClaimOutcome.TooSoon(150));
    assertThat(starts()).containsExactly(new Grant(0, 10));
    assertThat(effects())
        .noneMatch(WorkerEffect.OpenLane.class::isInstance)
        .noneMatch(WorkerEffect.GiveBack.class::isInstance);
    assertThat(claimed()).isEmpty();
    assertThat(wakeAt()).isEqualTo(now + 150);
    now += 149;
    step(ended(0, 10, 50));
    assertThat(claimed()).isEmpty();
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
    now += 1;
    step(new WorkerEvent.Tick());
    assertThat(claimed()).containsExactly(1L, 2L);
  }

  @Test
  void anOutcomeThatTheLedgerHasNotTakenWaitsForNoTurn() {
    register(FIVE_A_SECOND);
    step(delivered(0, 1), delivered(1, 2));
    exchanged(new ClaimOutcome.Granted(10, 1), new ClaimOutcome.TooSoon(3_600_000));
    step(ended(0, 10, 50));
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Refused()), List.of(), ACTIVE));
    assertThat(claimed()).containsExactly(0L);
    exchanged(new ClaimOutcome.Granted(10, 1));
    assertThat(exchange().commits()).extracting(Commit::grant).containsExactly(new Grant(0, 10));
  }

  @Test
  void whenTheJobHasChangedItAsksAgainAtOnce() {
    register(FIVE_A_SECOND);
    step(delivered(0, 1));
    exchanged(new ClaimOutcome.TooSoon(3_600_000));
    step(new WorkerEvent.JobChanged());
    assertThat(claimed()).containsExactly(0L);
  }

  @Test
  void shortItemsAreNotTakenAhead() {
    register(FIVE_A_SECOND);
    for (int i = 0; i < 100; i++) {
      step(delivered(i, i + 1));
      exchanged(new ClaimOutcome.Granted(i + 1, 1));
      step(ended(i, i + 1, 20));
      assertThat(exchange().claims()).noneMatch(Claim::batch);
      answer(
          exchange(),
          new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
      assertThat(effects()).noneMatch(WorkerEffect.OpenLane.class::isInstance);
    }
  }

  @Test
  void hundredsOfItemsThatWaitAloneLeaveTheSlotsToOthers() {
    FailurePolicy policy = FailurePolicy.parse("75=Wait:30s");
    register(Specs.of("{}", 15_000, new RetryPolicy(3, 0, 0, policy), -1, -1, -1, -1, false));
    for (int i = 0; i < 500; i++) {
      step(deliveredWithinCredit(i));
      exchanged(new ClaimOutcome.NotYet(30_000));
      assertThat(effects()).as("item %s", i).anyMatch(WorkerEffect.OpenLane.class::isInstance);
    }
    step(deliveredWithinCredit(500));
    exchanged(new ClaimOutcome.Granted(10, 1));
    step(new WorkerEvent.HandlerEnded(new Grant(500, 10), BUSY, 5_000));
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.WaitsAlone(1_000)), List.of(), ACTIVE));
    assertThat(claimed()).isEmpty();
    now += 1_000;
    step(new WorkerEvent.Tick());
    assertThat(claimed()).containsExactly(500L);
  }

  /** Lets the first four items, which are being claimed, run and ask to wait. */
  private void allAskToWait(long firstToken, CommitOutcome answer) {
    exchanged(
        LongStream.range(0, 4)
            .mapToObj(i -> new ClaimOutcome.Granted(firstToken + i, 1))
            .toArray(ClaimOutcome[]::new));
    step(
        LongStream.range(0, 4)
            .mapToObj(i -> new WorkerEvent.HandlerEnded(new Grant(i, firstToken + i), BUSY, 5_000))
            .toArray(WorkerEvent[]::new));
    answer(
        exchange(), new LedgerReply.Exchanged(Collections.nCopies(4, answer), List.of(), ACTIVE));
  }

  private void fillSlotsUnderWaitRule() {
    FailurePolicy policy = FailurePolicy.parse("75=Wait:1s");
    register(Specs.of("{}", 15_000, new RetryPolicy(3, 0, 0, policy), -1, -1, -1, -1, false));
    step(delivered(0, 1), delivered(1, 2), delivered(2, 3), delivered(3, 4));
  }

  private static WorkerEvent deliveredOnLane(int lane, int index) {
    WorkItem item = new WorkItem(index, Bytes.utf8("item"));
    return new WorkerEvent.OfQueue(
        new QueueEvent.Delivered(new Delivery(new DeliveryId(lane, index + 1L), "uid", item)));
  }

  @Test
  void itemsThatWaitAloneTakeEverySlotOnlyUntilAFreshItemArrives() {
    fillSlotsUnderWaitRule();
    allAskToWait(10, new CommitOutcome.WaitsAlone(100));
    now += 100;
    step(new WorkerEvent.Tick());
    assertThat(claimed()).containsExactly(0L, 1L, 2L, 3L);
    assertThat(effects()).noneMatch(WorkerEffect.CancelLane.class::isInstance);
    LedgerRequest.Exchange retries = exchange();

    step(deliveredOnLane(2, 4));
    assertThat(effects()).noneMatch(WorkerEffect.GiveBack.class::isInstance);
    List<ClaimOutcome> refusals = Collections.nCopies(4, new ClaimOutcome.TooSoon(50));
    answer(retries, new LedgerReply.Exchanged(List.of(), refusals, ACTIVE));
    assertThat(effects()).noneMatch(WorkerEffect.GiveBack.class::isInstance);
    now += 50;
    step(new WorkerEvent.Tick());
    assertThat(claimed()).containsExactly(4L, 0L, 1L, 2L);
  }

  @Test
  void itemsThatHaveAskedTwiceGoLastUntilTheLedgerFreesThem() {
    fillSlotsUnderWaitRule();
    allAskToWait(10, new CommitOutcome.RetryAfter(100));
    now += 100;
    step(new WorkerEvent.Tick());
    allAskToWait(20, new CommitOutcome.RetryAfter(100));
    now += 100;
    step(deliveredOnLane(3, 4), new WorkerEvent.Freed(2));
    assertThat(claimed()).containsExactly(2L, 4L, 0L, 1L);
  }

  @ParameterizedTest
  @CsvSource({"75=Wait:30s, 0, 30000", "75=Wait:30s, 2000, 2000", "75=Ignore, 2000, 0"})
  void aWaitRulePausesForItsOwnTimeOrTheHandlers(String rule, long asked, long expected) {
    FailurePolicy policy = FailurePolicy.parse(rule);
    register(Specs.of("{}", 15_000, new RetryPolicy(3, 0, 0, policy), -1, -1, -1, -1, false));
    step(delivered(0, 1));
    exchanged(new ClaimOutcome.Granted(10, 1));
    AttemptOutcome tooMany =
        new AttemptOutcome(
            AttemptOutcome.Kind.FAILED,
            75,
            Bytes.EMPTY,
            "exited with 75",
            "",
            0,
            5,
            List.of(),
            OutputFile.NONE);
    step(new WorkerEvent.HandlerEnded(new Grant(0, 10), tooMany.pausing(asked), 5_000));
    Commit commit = exchange().commits().get(0);
    assertThat(commit.outcome().kind()).isEqualTo(AttemptOutcome.Kind.IGNORED);
    assertThat(commit.pauseMillis()).isEqualTo(expected);
  }
}
