package io.gleaner.coordinator.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessBudgetTest {
  @Test
  void aRunWithoutRoomForOneItemIsRefusedWithTheLimitToRaise() {
    ProcessBudget.requireRoom(52, 52, Long.MAX_VALUE);

    assertThatThrownBy(() -> ProcessBudget.requireRoom(52, 45, 100))
        .hasMessageContainingAll("ulimit -u", "by at least 7");
    assertThatThrownBy(() -> ProcessBudget.requireRoom(52, Long.MAX_VALUE, 51))
        .hasMessageContainingAll("pids.max", "by at least 1,");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "no limit, 2, 100, 9223372036854775807, 2, 100",
    "just enough room, 2, 100, 528, 2, 100",
    "slots go first, 2, 100, 400, 2, 68",
    "a worker goes when that leaves more slots, 2, 100, 280, 1, 48",
    "no worker gets more slots than it was meant to have, 100, 100, 500, 10, 10",
    "one item always runs, 2, 100, -5, 1, 1"
  })
  void thePlanIsTheLargestThatFits(
      String rule, int workers, int slots, long room, int fittingWorkers, int fittingSlots) {
    assertThat(ProcessBudget.within(new SlotPlan(workers, slots, false), room))
        .as(rule)
        .isEqualTo(new SlotPlan(fittingWorkers, fittingSlots, false));
  }
}
