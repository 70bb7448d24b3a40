package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.ledger.LedgerReading;
import org.junit.jupiter.api.Test;

class LedgerCallsTest {
  private final MemoryServers stage = new MemoryServers();

  /** A filler for example, which must end before the next one may begin. */
  @Test
  void whoStillAsksAClosedLedgerStops() {
    LedgerCalls calls = stage.connect();
    calls.close();
    // What Redis' client answers then.
    stage.server.cut("closed");
    stage.onPause =
        () -> {
          throw new IllegalStateException("it waits for an answer");
        };
    assertThatThrownBy(() -> calls.read(LedgerReading::summary))
        .isInstanceOf(StoppedException.class);
  }
}
