package io.gleaner.coordinator.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotPlanTest {
  @ParameterizedTest
  @CsvSource({"1,1", "1,64", "2,101", "3,6", "16,997", "7,7"})
  void theWorkersHaveEachSlotOnceAndDifferByAtMostOneSlot(int workers, int slots) {
    SlotPlan plan = new SlotPlan(workers, slots, false);

    assertThat(
            IntStream.range(0, workers)
                .flatMap(at -> IntStream.range(plan.first(at), plan.first(at) + plan.size(at))))
        .isEqualTo(IntStream.rangeClosed(1, slots).boxed().toList());
    assertThat(plan.size(0) - plan.size(workers - 1)).isBetween(0, 1);
    assertThat(plan.workersFor(0)).isEqualTo(workers);
  }

  @Test
  void onDemandAWorkerStartsOnlyWhenTheOthersHaveNoRoom() {
    SlotPlan plan = new SlotPlan(4, 256, true);

    assertThat(IntStream.of(0, 64, 65, 192, 193, 100_000).map(plan::workersFor))
        .containsExactly(1, 1, 2, 3, 4, 4);
  }

  @Test
  void scalingRemovesTheHighestSlotsAndFillsTheLastWorkerFirst() {
    SlotPlan plan = new SlotPlan(2, 7, false, 5);

    assertThat(plan.scaledTo(7)).isEqualTo(plan.ranges());
    assertThat(plan.scaledTo(3)).containsExactly(new SlotRange(0, 1, 3));
    assertThat(plan.scaledTo(5)).containsExactly(new SlotRange(0, 1, 4), new SlotRange(1, 5, 1));
    assertThat(plan.scaledTo(11))
        .containsExactly(new SlotRange(0, 1, 4), new SlotRange(1, 5, 5), new SlotRange(2, 10, 2));
    assertThat(plan.describe(11)).isEqualTo("11 items at once");
  }

  @Test
  void whereParallelismCountsWorkersEachKeepsItsSize() {
    SlotPlan plan = new SlotPlan(2, 6, false);

    assertThat(plan.scaledTo(1)).containsExactly(new SlotRange(0, 1, 3));
    assertThat(plan.scaledTo(3)).endsWith(new SlotRange(1, 4, 3), new SlotRange(2, 7, 3));
    assertThat(plan.describe(1)).isEqualTo("1 worker");
  }
}
