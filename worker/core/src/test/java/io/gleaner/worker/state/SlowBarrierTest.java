package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that slow barriers delay acknowledgements and the exit, but do not keep slots idle. */
class SlowBarrierTest {
  @Test
  void theNextItemIsAskedForWhileTheLastOneWaitsForASlowDisk() {
    OneItem worker = new OneItem(true);
    worker.commits();
    assertThat(worker.effects())
        .containsExactly(
            new WorkerEffect.CancelLane(1),
            new WorkerEffect.OpenLane(2, 1),
            new WorkerEffect.Barrier(1));
    worker.step(new WorkerEvent.BarrierPassed(1));
    assertThat(worker.effects())
        .containsExactly(
            new WorkerEffect.Acknowledge(new DeliveryId(1, 1)), new WorkerEffect.CloseLane(1));
  }

  @Test
  void theFirstSlowBarrierHoldsUpNobodyForLongEither() {
    OneItem worker = new OneItem(false);
    worker.commits();
    assertThat(worker.wakeAt()).isEqualTo(worker.now + Prefetch.SLOW_BARRIER_MILLIS);
    worker.now = worker.wakeAt();
    worker.step(new WorkerEvent.Tick());
    assertThat(worker.effects())
        .containsExactly(new WorkerEffect.CancelLane(1), new WorkerEffect.OpenLane(2, 1));
  }

  @Test
  void aQuickDiskIsWaitedForSinceALaneCostsMore() {
    OneItem worker = new OneItem(false);
    worker.commits();
    assertThat(worker.effects()).containsExactly(new WorkerEffect.Barrier(1));
    worker.step(new WorkerEvent.BarrierPassed(1));
    assertThat(worker.effects())
        .containsExactly(new WorkerEffect.Acknowledge(new DeliveryId(1, 1)));
  }

  @Test
  void aDiskIsSlowAfterOneLongBarrierAndQuickAfterSomeShortOnes() {
    Prefetch prefetch = Prefetch.UNKNOWN.barrier(1_000);
    assertThat(prefetch.slowBarrier()).isTrue();
    for (int i = 0; i < 8; i++) {
      prefetch = prefetch.barrier(2);
    }
    assertThat(prefetch.slowBarrier()).isFalse();
  }

  @Test
  void theLastItemsOfAShareAreAskedForToo() {
    WorkerSettings settings =
        new WorkerSettings(
            "a",
            "host",
            1,
            "",
            1,
            0,
            200,
            3,
            500,
            8,
            250,
            LeaseTerms.FIXED,
            /* keepsItems= */ false);
    OneItem worker = new OneItem(settings, PrefetchingWorkers.of(8, true));
    worker.register();
    assertThat(worker.effects()).containsExactly(new WorkerEffect.OpenLane(1, 3));
  }

  @Test
  void aDiskThatStandsStillDoesNotUseUpTheChannelsOfAConnection() {
    OneItem worker = new OneItem(true);
    worker.register();
    int lanes = 1;
    while (lanes < 1_000 && worker.runs(lanes)) {
      lanes++;
    }
    assertThat(lanes).isBetween(200, 300);
    worker.step(new WorkerEvent.BarrierPassed(1));
    worker.step(new WorkerEvent.BarrierPassed(2));
    // The last lane has regained its credit.
    assertThat(worker.effects())
        .contains(new WorkerEffect.CloseLane(lanes - 1))
        .doesNotContain(new WorkerEffect.CancelLane(lanes), new WorkerEffect.CloseLane(lanes));
  }

  @Test
  void whatWaitsForTheDiskFitsASmallHeap() {
    Prefetch large = new Prefetch(0, 4 << 20, 0, 0, 1_000);
    assertThat(large.maxAwaitingBarrier() * large.meanBytes()).isEqualTo(Prefetch.MAX_BYTES);
  }

  /** A worker of one slot, with one item. */
  private static final class OneItem extends MachineCase {
    OneItem(boolean slowDisk) {
      this(settings(1), PrefetchingWorkers.of(0, slowDisk));
    }

    OneItem(WorkerSettings settings, MachineState start) {
      super(settings, start);
    }

    void commits() {
      register();
      runs(1);
    }

    /**
     * Runs an item from this lane, and returns true if another lane opens before the barrier
     * passes.
     */
    boolean runs(int lane) {
      WorkItem item = new WorkItem(lane, Bytes.utf8("item"));
      step(
          new WorkerEvent.OfQueue(
              new QueueEvent.Delivered(new Delivery(new DeliveryId(lane, 1), "uid", item))));
      answer(exchange(), granted(lane));
      step(ended(lane, lane, 1_000_000));
      answer(
          exchange(),
          new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
      return effects().contains(new WorkerEffect.OpenLane(lane + 1, 1));
    }
  }
}
