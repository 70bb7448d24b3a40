package io.gleaner.benchmark.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineClockTest {
  @Test
  void aProcessNameMayContainParenthesesAndSpaces() {
    String stat =
        "4711 (a) name (b)) S 1 4711 4711 0 -1 4194560 10 20 0 0 100 23 400 7 20 0 5 0 9 1 2";
    assertThat(MachineClock.processSeconds(stat)).isEqualTo(5.30);
  }

  @Test
  void waitingForADiskIsNotBeingBusy() {
    assertThat(MachineClock.busySeconds("cpu  100 20 30 4000 500 6 7 8 0 0")).isEqualTo(1.71);
  }
}
