package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Specs;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A handler that ignores SIGTERM, in a worker whose grace period is longer than a lease. */
class GracePeriodTest extends MachineCase {
  private static final long GRACE = 30_000;
  private static final LedgerSpec SPEC = Specs.of("{}");

  GracePeriodTest() {
    super(
        new WorkerSettings(
            "a",
            "host",
            1,
            "",
            1,
            GRACE,
            200,
            WorkerSettings.UNLIMITED,
            500,
            8,
            250,
            LeaseTerms.FIXED,
            /* keepsItems= */ false),
        MachineState.START);
  }

  @BeforeEach
  void startAnItem() {
    register(SPEC);
    step(delivered(0, 1));
    answer(exchange(), granted(7));
  }

  @Test
  void aWorkerThatIsStoppedWaitsForTheWholeGracePeriod() {
    long terminatedAt = now;
    step(new WorkerEvent.StopAsked(0));

    assertThat(timeOfKill(Optional.of(ACTIVE))).isEqualTo(terminatedAt + GRACE);
  }

  @Test
  void aCancelledHandlerGetsTheWholeGracePeriod() {
    long terminatedAt = now;
    cancel();
    assertThat(timeOfKill(Optional.of(ACTIVE))).isEqualTo(terminatedAt + GRACE);
  }

  @Test
  void aCancelledHandlerThatExitsWithZeroIsNotDone() {
    cancel();
    step(new WorkerEvent.HandlerEnded(new Grant(0, 7), DONE.discarded(), 1));
    assertThat(exchange().commits().get(0).outcome().kind())
        .isEqualTo(AttemptOutcome.Kind.CANCELLED);
  }

  @Test
  void anItemThatFinishedBeforeItsCancellationReachedItKeepsItsResult() {
    cancel();
    step(ended(0, 7, 1));
    assertThat(exchange().commits().get(0).outcome()).isEqualTo(DONE);
  }

  @Test
  void aFailureAfterASigtermToAllProcessesReleasesTheItem() {
    step(new WorkerEvent.CommandsSignalled(60_000));
    step(new WorkerEvent.HandlerEnded(new Grant(0, 7), DONE.discarded(), 1));

    assertThat(only(LedgerRequest.Release.class).grants()).containsExactly(new Grant(0, 7));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
  }

  @Test
  void aFailureDuringAnOrdinaryDrainCounts() {
    step(new WorkerEvent.StopAsked(60_000));
    step(new WorkerEvent.HandlerEnded(new Grant(0, 7), DONE.discarded(), 1));

    assertThat(exchange().commits().get(0).outcome().kind()).isEqualTo(AttemptOutcome.Kind.FAILED);
  }

  @Test
  void aSigtermToAllProcessesShortensNeitherTheDrainNorTheGracePeriod() {
    long signalledAt = now;
    step(new WorkerEvent.CommandsSignalled(5_000));

    assertThat(timeOfKill(Optional.of(ACTIVE))).isEqualTo(signalledAt + 5_000 + GRACE);
  }

  private void cancel() {
    step(new WorkerEvent.JobChanged());
    answer(only(LedgerRequest.Renew.class), renewed(List.of(true), List.of(0L), ACTIVE));
    assertThat(effects()).contains(new WorkerEffect.StopHandler(new Grant(0, 7), false));
  }

  @Test
  void withoutHeartbeatsTheHandlerIsKilledBeforeItsLeaseExpires() {
    step(new WorkerEvent.StopAsked(0));

    assertThat(timeOfKill(Optional.empty()))
        .isBetween(SPEC.leaseMillis() / 2, SPEC.leaseMillis() - 1);
  }

  @Test
  void afterTheJobHasFailedTheHandlerIsKilledWhenTheGracePeriodEnds() {
    JobView failed = new JobView(Phase.FAILED, "MaxFailedItemsExceeded", false, false, 1);
    long terminatedAt = now;
    step(new WorkerEvent.JobChanged());

    assertThat(timeOfKill(Optional.of(failed))).isEqualTo(terminatedAt + GRACE);
  }

  /**
   * Lets time pass until the handler is killed. Heartbeats are answered only if there is a view.
   */
  private long timeOfKill(Optional<JobView> view) {
    while (effects().stream()
        .noneMatch(it -> it instanceof WorkerEffect.StopHandler stop && stop.hard())) {
      assertThat(now).as("the time without a kill").isLessThan(2 * GRACE);
      Optional<LedgerRequest.Renew> heartbeat = sent(LedgerRequest.Renew.class).findFirst();
      if (heartbeat.isPresent() && view.isPresent()) {
        LedgerReply renewed = renewed(List.of(true), List.of(), view.get());
        step(new WorkerEvent.Answered(heartbeat.get(), renewed, now));
      } else {
        now = wakeAt();
        step(new WorkerEvent.Tick());
      }
    }
    return now;
  }
}
