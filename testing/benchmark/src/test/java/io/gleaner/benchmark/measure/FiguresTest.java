package io.gleaner.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FiguresTest {
  @Test
  void theMedianIsInTheMiddle() {
    assertThat(Spread.of(List.of(3.0, 1.0, 8.0))).isEqualTo(new Spread(1, 3, 8));
    assertThat(Spread.of(List.of(3.0, 1.0, 8.0, 4.0))).isEqualTo(new Spread(1, 3.5, 8));
  }

  @Test
  void theMachineIsQuietIfOtherProgramsUseAtMostATwentiethOfAllRuns() {
    MachineLoad busy = new MachineLoad(10, 20);

    assertThat(busy.share()).isEqualTo(0.5);
    assertThat(busy.quiet()).isFalse();
    assertThat(busy.plus(new MachineLoad(0, 180)).quiet()).isTrue();
    assertThat(MachineLoad.NONE.quiet()).isTrue();
  }

  @Test
  void aHandlerCountsOnlyForItsTimeWithinThePeriod() {
    String log = "began 0\nended 50\nbegan 60\nended 125\na warning\nbegan 150\nbegan 210\nended 2";

    assertThat(SlotUse.meanRunning(log, 100, 200)).isEqualTo(0.75);
  }
}
