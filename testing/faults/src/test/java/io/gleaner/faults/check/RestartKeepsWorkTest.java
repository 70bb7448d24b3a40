package io.gleaner.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartKeepsWorkTest {
  private final Plot plot =
      new Plot()
          .began("a")
          .start("a", 0, 1, 10)
          .event(EventKind.FAULT, "-", 0, 0, 0, "clean_restart_of_Redis")
          .healed(0, JournalEvent.SERVERS);

  @Test
  void aHandlerThatVanishesWithinItsLeaseIsAViolation() {
    plot.after(500).tick("a", 0, 1, 10);
    assertThat(violations()).singleElement().asString().contains("attempt 1 of item 0 was stopped");
  }

  @Test
  void aHandlerMayEnd() {
    plot.tick("a", 0, 1, 10).end("a", 0, 1, 10).tick("a", 0, 1, 10);
    assertThat(violations()).isEmpty();
  }

  @Test
  void aHandlerMayBeStoppedWhenItsLeaseRunsOut() {
    plot.after(Plot.LEASE / 2).tick("a", 0, 1, 10);
    assertThat(violations()).isEmpty();
  }

  @Test
  void anotherFaultMayBeTheCause() {
    plot.tick("a", 0, 1, 10).fault(1);
    assertThat(violations()).isEmpty();
  }

  private List<String> violations() {
    return new RestartKeepsWork().violations(plot.evidence());
  }
}
