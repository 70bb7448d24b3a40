package io.gleaner.worker.handler.java;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogLimitTest {
  private final List<Runnable> timer = new ArrayList<>();
  private final List<Long> leftOut = new ArrayList<>();
  private final LogLimit limit = new LogLimit(3, timer::add, leftOut::add);

  @Test
  void eachPeriodReportsWhatItLeftOutWithoutWaitingForAnotherEntry() {
    assertThat(admitted(10)).isEqualTo(3);
    assertThat(leftOut).isEmpty();
    endPeriod();
    assertThat(leftOut).containsExactly(7L);

    assertThat(admitted(4)).isEqualTo(3);
    endPeriod();
    assertThat(leftOut).containsExactly(7L, 1L);
  }

  @Test
  void aPeriodWithinTheLimitReportsNothing() {
    assertThat(admitted(3)).isEqualTo(3);
    endPeriod();

    assertThat(leftOut).isEmpty();
    assertThat(timer).isEmpty();
  }

  private long admitted(int entries) {
    return IntStream.range(0, entries).filter(entry -> limit.admit()).count();
  }

  private void endPeriod() {
    assertThat(timer).hasSize(1);
    timer.remove(0).run();
  }
}
