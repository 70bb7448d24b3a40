package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker with slots and memory for three items, of which some have run out of memory before. */
class MemorySharesTest extends MachineCase {

  private static final long LONG = 10_000_000;

  MemorySharesTest() {
    super(settings(3, 3), MachineState.START);
  }

  @Test
  void anItemForWhichADoubledOneLeavesNoMemoryGoesBackToTheQueue() {
    grantAfterRunningOutOfMemory(1, 0, 0);
    assertThat(starts()).containsExactly(new Grant(0, 7), new Grant(1, 8));

    confirmRelease();
    assertThat(effects())
        .contains(new WorkerEffect.GiveBack(new DeliveryId(1, 3)), new WorkerEffect.CancelLane(1));
  }

  @Test
  void aDoubledItemWaitsWithoutAGrantAndIsNotOvertaken() {
    grantAfterRunningOutOfMemory(0, 0, 1);
    confirmRelease();
    step(delivered(3, 4));
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();

    step(ended(0, 7, LONG), delivered(4, 5));
    assertThat(exchange().claims()).extracting(Claim::index).containsExactly(2L);
  }

  @Test
  void aDoubledItemThatHasGoneToAnotherWorkerStopsBlockingTheSlot() {
    grantAfterRunningOutOfMemory(0, 0, 1);
    confirmRelease();
    now += 15_000;
    step(new WorkerEvent.Tick());
    assertThat(exchange().claims()).extracting(Claim::index).containsExactly(2L);

    answer(
        exchange(),
        new LedgerReply.Exchanged(
            List.of(), List.of(new ClaimOutcome.HeldByAnother(15_000)), ACTIVE));
    assertThat(effects()).hasAtLeastOneElementOfType(WorkerEffect.OpenLane.class);
  }

  @Test
  void anItemThatWantsMoreThanTheWorkerHasRunsAlone() {
    grantAfterRunningOutOfMemory(40, 0, 0);

    assertThat(starts()).containsExactly(new Grant(0, 7));
  }

  private void grantAfterRunningOutOfMemory(int first, int second, int third) {
    register();
    step(delivered(0, 1), delivered(1, 2), delivered(2, 3));
    List<ClaimOutcome> grants =
        List.of(
            new ClaimOutcome.Granted(7, 2, first),
            new ClaimOutcome.Granted(8, 2, second),
            new ClaimOutcome.Granted(9, 2, third));
    answer(exchange(), new LedgerReply.Exchanged(List.of(), grants, ACTIVE));
  }

  private void confirmRelease() {
    LedgerRequest.Release release = only(LedgerRequest.Release.class);
    assertThat(release.grants()).containsExactly(new Grant(2, 9));
    assertThat(release.started()).isFalse();
    answer(release, new LedgerReply.Released(ACTIVE));
  }
}
