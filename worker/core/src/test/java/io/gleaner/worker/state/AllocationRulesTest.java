package io.gleaner.worker.state;

import static io.gleaner.worker.state.AllocationLimits.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Checkpoint;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A worker with one slot and a grace period of 2 s, in an allocation of a batch system. */
class AllocationRulesTest extends MachineCase {
  private static final long LIMIT = 120_000;

  /** When running items are stopped: 7 s before the limit, for a worker that starts at 1. */
  private static final long STOP_AT = 1 + LIMIT - 7_000;

  private LedgerRequest.@Nullable Renew heartbeat;
  private long tag;

  @Test
  void anIdleWorkerLeavesWith75() {
    begin(new AllocationLimits(NONE, 30_000, false, false));

    passUntil(this::isLeaving);

    assertThat(now).isEqualTo(30_001);
    assertThat(exit().code()).isEqualTo(ExitCode.STOPPED);
  }

  @Test
  void theIdleTimeBeginsWhenTheLastItemHasEnded() {
    begin(new AllocationLimits(NONE, 30_000, false, false));

    finish(0, 50_000);
    passUntil(this::isLeaving);

    assertThat(now).isEqualTo(80_001);
  }

  @Test
  void aWorkerLeavesOnceItsItemsWouldNoLongerFit() {
    begin(new AllocationLimits(LIMIT, NONE, false, false));

    finish(0, 40_000);
    passUntil(this::isLeaving);

    assertThat(now).isEqualTo(STOP_AT - 40_000);
    assertThat(exit().sentence()).contains("time limit");
  }

  @Test
  void oneSlowItemAmongManyDoesNotSendTheWorkerAway() {
    begin(new AllocationLimits(LIMIT, NONE, false, false));

    for (int index = 0; index < 9; index++) {
      finish(index, 1_000);
    }
    finish(9, 60_000);
    passUntil(this::isLeaving);

    assertThat(now).isEqualTo(STOP_AT - 1_000);
  }

  @Test
  void anItemThatStartedLateRunsUntilTheLimitAndIsThenReleasedWithAnExcuse() {
    begin(new AllocationLimits(LIMIT, NONE, true, true));
    finish(0, 40_000);
    start(1);

    passUntil(this::isStoppingHandler);
    assertThat(now).isEqualTo(STOP_AT);
    end(1, Kind.FAILED, 143, STOP_AT - 40_001);

    assertThat(only(LedgerRequest.Release.class).excuse())
        .isEqualTo("stopped at the time limit of the allocation");
  }

  @Test
  void anItemThatHadTheWholeAllocationFailsForGood() {
    begin(new AllocationLimits(LIMIT, NONE, true, true));
    start(0);

    passUntil(this::isStoppingHandler);
    end(0, Kind.FAILED, 143, now - 1);
    passUntil(() -> sent(LedgerRequest.Exchange.class).findAny().isPresent());

    AttemptOutcome outcome = exchange().commits().get(0).outcome();
    assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(outcome.error()).contains("113 s", "time limit");
  }

  @Test
  void thatItemIsReleasedIfAnotherAllocationMayBeLonger() {
    begin(new AllocationLimits(LIMIT, NONE, true, false));
    start(0);

    passUntil(this::isStoppingHandler);
    end(0, Kind.FAILED, 143, now - 1);

    assertThat(only(LedgerRequest.Release.class).grants()).containsExactly(grant(0));
  }

  @Test
  void aWorkerWithoutASuccessClaimsNothingUntilItsFailureIsCommitted() {
    begin(new AllocationLimits(NONE, NONE, true, false));
    start(0);
    end(0, Kind.FAILED, 1, 5);

    advance(delivered(1, ++tag));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
    passUntil(() -> sent(LedgerRequest.Exchange.class).findAny().isPresent());

    assertThat(exchange().commits()).hasSize(1);
    assertThat(exchange().claims()).hasSize(1);
  }

  @Test
  void aWorkerThatHasSucceededGoesOnWhileAFailureWaits() {
    begin(new AllocationLimits(NONE, NONE, true, false));
    finish(0, 1_000);
    start(1);
    end(1, Kind.FAILED, 1, 5);

    advance(delivered(2, ++tag));

    assertThat(exchange().commits()).isEmpty();
    assertThat(exchange().claims()).hasSize(1);
  }

  @Test
  void aCommandThatDiesJustBeforeItsWorkerIsSignalledIsReleased() {
    begin(new AllocationLimits(NONE, NONE, true, false));
    start(0);

    end(0, Kind.FAILED, 143, 5);
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
    now += 1_000;
    step(new WorkerEvent.StopAsked(5_000));

    assertThat(only(LedgerRequest.Release.class).grants()).containsExactly(grant(0));
  }

  @Test
  void anOrdinaryFailureIsCommittedAfterAMoment() {
    begin(new AllocationLimits(NONE, NONE, true, false));
    start(0);

    end(0, Kind.FAILED, 1, 5);
    passUntil(() -> sent(LedgerRequest.Exchange.class).findAny().isPresent());

    assertThat(now).isEqualTo(251);
    assertThat(exchange().commits().get(0).outcome().kind()).isEqualTo(Kind.FAILED);
  }

  @Test
  void anItemThatSavedACheckpointContinuesAfterAWholeAllocation() {
    begin(new AllocationLimits(LIMIT, NONE, true, true));
    assertThat(stoppedAtTheLimit(143, Checkpoint.CHANGED)).isEqualTo(Kind.CHECKPOINTED);
  }

  @ParameterizedTest
  @CsvSource({
    "99=Ignore, NONE, IGNORED",
    "98=Ignore, NONE, FAILED_FOR_GOOD",
    "99=Wait:1s, NONE, FAILED_FOR_GOOD",
    "99=FailJob, NONE, FAILED_FOR_GOOD",
    "99=Ignore, UNCHANGED, FAILED_FOR_GOOD"
  })
  void atTheLimitOnlyIgnoreAppliesAndOnlyWithoutCheckpoints(
      String rule, Checkpoint checkpoint, Kind expected) {
    RetryPolicy retry = new RetryPolicy(1, 0, 0, FailurePolicy.parse(rule));
    register(Specs.of("{}", 15_000, retry, -1, -1, -1, -1, false));
    step(new WorkerEvent.Limited(new AllocationLimits(LIMIT, NONE, true, true)));

    assertThat(stoppedAtTheLimit(99, checkpoint)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"20000, 93001, CHANGED, CHECKPOINTED", "600000, 56501, UNCHANGED, FAILED_FOR_GOOD"})
  void anItemThatEndsOnTheWarningWasStoppedByTheLimit(
      long lead, long warnedAt, Checkpoint checkpoint, Kind expected) {
    begin(new AllocationLimits(LIMIT, NONE, false, true, lead));
    start(0);
    passUntil(this::isWarning);
    assertThat(now).isEqualTo(warnedAt);
    assertThat(isStoppingHandler()).isFalse();

    end(0, Kind.FAILED, 138, now - 1, checkpoint);

    assertThat(isWarning()).isFalse();
    assertThat(committedKind()).isEqualTo(expected);
  }

  @Test
  void preemptionWarnsAtOnceAndAnItemThatDiesOfThatIsReleased() {
    begin(new AllocationLimits(LIMIT, NONE, true, true, 20_000));
    start(0);

    step(new WorkerEvent.StopAsked(5_000));
    assertThat(isWarning()).isTrue();
    end(0, Kind.FAILED, 138, 5, Checkpoint.UNCHANGED);

    assertThat(only(LedgerRequest.Release.class).grants()).containsExactly(grant(0));
  }

  @Test
  void aCommandThatSavesAndExitsJustBeforeItsWorkerIsSignalledContinues() {
    begin(new AllocationLimits(NONE, NONE, true, false));
    start(0);
    end(0, Kind.FAILED, 99, 5, Checkpoint.CHANGED);

    step(new WorkerEvent.StopAsked(5_000));

    assertThat(committedKind()).isEqualTo(Kind.CHECKPOINTED);
  }

  @Test
  void aWorkerThatWasLeavingGoesOnWhenItsLimitIsExtended() {
    begin(new AllocationLimits(LIMIT, NONE, true, true));
    finish(0, 40_000);
    start(1);
    passUntil(() -> now > STOP_AT - 20_000);

    advance(new WorkerEvent.TimeLeft(100_000));
    long stopAt = now + 93_000;
    passUntil(() -> heartbeat != null);
    assertThat(only(LedgerRequest.Renew.class).worker().state()).isNotEqualTo(WorkerInfo.STOPPING);
    passUntil(this::isStoppingHandler);
    assertThat(now).isEqualTo(stopAt);
  }

  @Test
  void anItemIsNotToBlameForALimitThatWasShortened() {
    begin(new AllocationLimits(LIMIT, NONE, true, true));
    start(0);
    advance(new WorkerEvent.TimeLeft(60_000));
    passUntil(this::isStoppingHandler);
    assertThat(now).isEqualTo(53_001);

    end(0, Kind.FAILED, 143, now - 1);
    assertThat(only(LedgerRequest.Release.class).grants()).containsExactly(grant(0));
  }

  @ParameterizedTest
  @CsvSource({"true, 8000", "false, 0"})
  void onlyTheLimitOfAWorkerThatMayBeSuspendedMovesWhenItOversleeps(boolean suspendable, long by) {
    begin(new AllocationLimits(LIMIT, NONE, suspendable, true));
    start(0);
    now += 8_000;
    advance(new WorkerEvent.Overslept(8_000));
    passUntil(this::isStoppingHandler);
    assertThat(now).isEqualTo(STOP_AT + by);
  }

  @Test
  void duringAHandoverAnIdleWorkerClaimsNothingAndLeavesWith75WithoutItsLedger() {
    begin(new AllocationLimits(NONE, 30_000, true, false));
    step(new WorkerEvent.Handover(true), delivered(0, 1));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();

    step(new WorkerEvent.Orphaned(true));
    now += 30_000;
    step(new WorkerEvent.Tick());
    assertThat(isLeaving()).isTrue();

    now += 17_000;
    step(new WorkerEvent.Tick());
    assertThat(effects()).last().extracting("code").isEqualTo(ExitCode.STOPPED);
  }

  private Kind stoppedAtTheLimit(int exitCode, Checkpoint checkpoint) {
    start(0);
    passUntil(this::isStoppingHandler);
    end(0, Kind.FAILED, exitCode, now - 1, checkpoint);
    return committedKind();
  }

  private Kind committedKind() {
    return exchange().commits().get(0).outcome().kind();
  }

  private boolean isWarning() {
    return effects().contains(new WorkerEffect.WarnHandlers());
  }

  private void begin(AllocationLimits limits) {
    register();
    step(new WorkerEvent.Limited(limits));
  }

  private void start(int index) {
    advance(delivered(index, ++tag));
    step(new WorkerEvent.Answered(exchange(), granted(grant(index).token()), now));
    assertThat(starts()).containsExactly(grant(index));
  }

  /** Runs an item successfully for this long, and lets the worker commit and acknowledge it. */
  private void finish(int index, long millis) {
    start(index);
    long until = now + millis;
    passUntil(() -> heartbeat == null && wakeAt() > until);
    now = until;
    end(index, Kind.DONE, 0, millis);
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
    for (WorkerEffect effect : effects()) {
      if (effect instanceof WorkerEffect.Barrier barrier) {
        step(new WorkerEvent.BarrierPassed(barrier.number()));
      }
    }
  }

  private void end(int index, Kind kind, int exitCode, long millis) {
    end(index, kind, exitCode, millis, Checkpoint.NONE);
  }

  private void end(int index, Kind kind, int exitCode, long millis, Checkpoint checkpoint) {
    AttemptOutcome outcome =
        new AttemptOutcome(
                kind, exitCode, Bytes.EMPTY, "", "", 0, millis, List.of(), OutputFile.NONE)
            .leaving(checkpoint);
    advance(new WorkerEvent.HandlerEnded(grant(index), outcome, millis * 1_000));
  }

  private static Grant grant(int index) {
    return new Grant(index, 100 + index);
  }

  /** Lets time pass, until the last step meets the condition. */
  private void passUntil(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(now).isLessThan(2 * LIMIT);
      if (heartbeat == null) {
        now = wakeAt();
      }
      advance(new WorkerEvent.Tick());
    }
  }

  /** Takes a step, which also brings the answer to the heartbeat of the step before. */
  private void advance(WorkerEvent event) {
    if (heartbeat == null) {
      step(event);
    } else {
      List<Boolean> renewed = Collections.nCopies(heartbeat.held().size(), true);
      step(new WorkerEvent.Answered(heartbeat, renewed(renewed, List.of(), ACTIVE), now), event);
    }
    heartbeat = sent(LedgerRequest.Renew.class).findFirst().orElse(null);
  }

  private boolean isLeaving() {
    return sent(LedgerRequest.Leave.class).findAny().isPresent();
  }

  private boolean isStoppingHandler() {
    return effects().stream().anyMatch(WorkerEffect.StopHandler.class::isInstance);
  }

  private WorkerEffect.Exit exit() {
    answer(only(LedgerRequest.Leave.class), new LedgerReply.Left(ACTIVE));
    return effects().stream()
        .filter(WorkerEffect.Exit.class::isInstance)
        .map(WorkerEffect.Exit.class::cast)
        .findFirst()
        .orElseThrow();
  }
}
