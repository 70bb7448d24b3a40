package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.ledger.LedgerReading;
import java.util.concurrent.atomic.AtomicInteger;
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

  @Test
  void aBarrierThatKeepsFailingIsReportedOnceAndOneFailureIsNot() {
    MemoryServers servers = new MemoryServers();
    LedgerCalls calls = servers.connect();
    for (int failures : new int[] {1, 20}) {
      assertThat(servers.notices).isEmpty();
      AtomicInteger left = new AtomicInteger(failures);
      servers.server.breakBarriers(true);
      servers.onPause = () -> servers.server.breakBarriers(left.decrementAndGet() > 0);
      assertThat(calls.durably(left::get)).isZero();
    }
    assertThat(servers.notices)
        .containsExactly("The barrier is void. Trying again until it works.", "It works again.");
  }
}
