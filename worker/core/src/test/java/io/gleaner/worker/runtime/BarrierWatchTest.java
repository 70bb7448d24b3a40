package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BarrierWatchTest {
  private final BarrierWatch watch = new BarrierWatch();

  @Test
  void theBarrierThatFailsAfterAReconnectionIsNoError() {
    watch.begun(100_000);
    watch.failed("void", 100_001);
    assertThat(watch.error(100_002)).isEmpty();
    assertThat(watch.error(200_000)).isEmpty();
  }

  @Test
  void barriersThatKeepFailingAreAnErrorUntilOnePasses() {
    watch.begun(0);
    watch.failed("no replica", 9_000);
    assertThat(watch.error(9_001)).isEqualTo("no replica");
    watch.begun(9_010);
    assertThat(watch.error(17_000)).isEqualTo("no replica");
    watch.passed();
    assertThat(watch.error(17_001)).isEmpty();
  }
}
