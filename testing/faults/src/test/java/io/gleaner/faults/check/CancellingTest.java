package io.gleaner.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.evidence.EventKind;
import org.junit.jupiter.api.Test;

/** Tests what the invariants accept after an item is cancelled or a run is scaled. */
class CancellingTest {
  /**
   * Completes a plot in which item 0 is done, and item 1 starts with this token and becomes a dead
   * letter.
   */
  private static Plot withADeadLetter(Plot plot, long token) {
    plot.began("a").began("b").start("a", 0, 1, 10).end("a", 0, 1, 10).start("b", 1, 1, token);
    return plot.failure("b", 1, 1).notDone(1).dead(1).counted(1).exits(0);
  }

  /** Returns a plot in which this item's cancellation is confirmed when the latest token is 20. */
  private static Plot cancelled(int index) {
    return new Plot()
        .event(EventKind.CANCEL, "-", index, 0, 0, "-")
        .event(EventKind.CANCELLED, "-", index, 0, 0, "20");
  }

  @Test
  void onlyTheCancelledItemMayBeADeadLetter() {
    assertThat(Invariants.check(withADeadLetter(cancelled(1), 11).evidence())).isEmpty();
    assertThat(new NoLoss().violations(withADeadLetter(cancelled(0), 11).evidence()))
        .containsExactly("item 1 is a dead letter");
  }

  @Test
  void aGrantAfterTheCancellationIsAViolation() {
    assertThat(
            new CancelledStaysCancelled().violations(withADeadLetter(cancelled(1), 21).evidence()))
        .hasSize(1);
  }

  @Test
  void scalingExplainsOnlyTheExitOfALaunchedWorker() {
    Plot plot = new Plot().event(EventKind.SCALE, "-").gone("launched", 75).exit("alone", 75);
    assertThat(new DoubtIsNeverSuccess().violations(plot.evidence()))
        .containsExactly("alone exited 75 without a reason");
  }
}
