package io.gleaner.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import org.junit.jupiter.api.Test;

class PausedCommandsTest {
  private final Plot plot = new Plot().start("a", 0, 1, 10);

  @Test
  void aLocalCommandMayStayPausedButNeverContinue() {
    takeOver();
    assertThat(new NothingLeft().violations(plot.evidence())).isEmpty();
    assertThat(new NoOverlap().violations(plot.evidence())).isEmpty();
    assertThat(new NoOverlap().violations(plot.tick("a", 0, 1, 10).evidence())).hasSize(1);
  }

  @Test
  void aRemoteWorkerMustKillItsCommand() {
    assertThat(new NothingLeft().violations(takeOver().remote().evidence())).hasSize(1);
  }

  @Test
  void aWorkerStartedByHandMustKillItsCommand() {
    assertThat(new NothingLeft().violations(takeOver().began("a").evidence())).hasSize(1);
  }

  @Test
  void theGuardOfAFrozenWorkerMustStopItsCommand() {
    plot.event(EventKind.FROZEN, "a", -1, 0, 0, JournalEvent.WORKER_ONLY);
    takeOver().event(EventKind.THAWED, "a").tick("a", 0, 1, 10);
    assertThat(new NoOverlap().violations(plot.evidence())).hasSize(1);
  }

  @Test
  void aFrozenGuardIsExcusedUntilJustAfterTheThaw() {
    plot.event(EventKind.FROZEN, "a", -1, 0, 0, "all");
    takeOver().event(EventKind.THAWED, "a").tick("a", 0, 1, 10);
    assertThat(new NoOverlap().violations(plot.evidence())).isEmpty();
    plot.after(Freezes.AFTER_THE_THAW_MILLIS).tick("a", 0, 1, 10);
    assertThat(new NoOverlap().violations(plot.evidence())).hasSize(1);
  }

  private Plot takeOver() {
    return plot.event(EventKind.PAUSED, "b", 0, 2, 20, "10").start("b", 0, 2, 20);
  }
}
