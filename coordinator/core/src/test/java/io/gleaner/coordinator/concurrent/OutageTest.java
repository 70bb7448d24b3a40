package io.gleaner.coordinator.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.Notices;
import io.gleaner.failure.ServerUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class OutageTest {
  private static final String DOWN = "It is down. Trying again until it works.";
  private static final String UP = "It works again.";

  private final List<String> notices = new ArrayList<>();
  private final String server = UUID.randomUUID().toString();

  @Test
  void loopsThatWaitForOneServerReportItOnce() {
    waitFor(server, () -> waitFor(server, () -> waitFor(server, () -> {})));
    assertThat(notices).containsExactly(DOWN, UP);
  }

  @Test
  void eachServerIsReported() {
    waitFor(server, () -> waitFor(server + " too", () -> {}));
    assertThat(notices).containsExactly(DOWN, DOWN, UP, UP);
  }

  @Test
  void theNextOutageIsReportedAgain() {
    waitFor(server, () -> {});
    waitFor(server, () -> {});
    assertThat(notices).containsExactly(DOWN, UP, DOWN, UP);
  }

  @Test
  void aLoopThatGivesUpDoesNotSilenceLaterOnes() {
    Runnable stop =
        () -> {
          throw new StoppedException();
        };
    assertThatThrownBy(() -> waitFor(server, stop)).isInstanceOf(StoppedException.class);
    waitFor(server, () -> {});
    assertThat(notices).containsExactly(DOWN, DOWN, UP);
  }

  /** Fails often enough to be reported, then runs {@code meanwhile} and succeeds. */
  private void waitFor(String name, Runnable meanwhile) {
    AtomicInteger attempts = new AtomicInteger();
    new RetryLoop(pause -> true, Notices.to(notices::add))
        .insistOn(() -> {
          if (attempts.incrementAndGet() < 6) {
            throw new ServerUnavailableException(name, "it is down", null);
          }
          meanwhile.run();
        });
  }
}
