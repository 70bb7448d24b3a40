package io.gleaner.coordinator.watch.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class WeightedEstimateTest {
  @Test
  void statedDurationsAreTrustedUntilAnItemHasFinished() {
    WeightedEstimate estimate = new WeightedEstimate(10, index -> 60, true);
    assertThat(estimate.millisLeft(10, Map.of(0L, 10_000L, 1L, 10_000L), 2)).isEqualTo(290_000);
    finish(estimate, 30_000, 30_000);
    assertThat(estimate.millisLeft(10, Map.of(), 2)).isEqualTo(120_000);
  }

  @Test
  void sizesGiveAnEstimateOnceAnItemHasFinished() {
    WeightedEstimate estimate = new WeightedEstimate(11, index -> index == 0 ? 100 : 1, false);
    assertThat(estimate.millisLeft(11, Map.of(0L, 5_000L), 1)).isZero();
    finish(estimate, 100_000);
    assertThat(estimate.millisLeft(11, Map.of(), 1)).isEqualTo(10_000);
  }

  @Test
  void theJobLastsAsLongAsItsLongestRunningItem() {
    WeightedEstimate estimate = new WeightedEstimate(9, index -> index == 0 ? 100 : 1, true);
    assertThat(estimate.millisLeft(9, Map.of(0L, 20_000L), 4)).isEqualTo(80_000);
  }

  @Test
  void theFixedCostOfSmallItemsIsLearned() {
    WeightedEstimate estimate = new WeightedEstimate(102, index -> index == 0 ? 1e6 : 0, false);
    finish(estimate, 60_000, 2_000);
    assertThat(estimate.millisLeft(102, Map.of(), 1)).isEqualTo(200_000);
  }

  @Test
  void retriedAndAddedItemsCount() {
    WeightedEstimate estimate = new WeightedEstimate(2, index -> index == 0 ? 3 : 1, true);
    finish(estimate, 3_000);
    estimate.setEnded(new BitSet());
    assertThat(estimate.millisLeft(3, Map.of(), 1)).isEqualTo(6_000);
  }

  private static void finish(WeightedEstimate estimate, long... millis) {
    BitSet ended = new BitSet();
    for (int index = 0; index < millis.length; index++) {
      estimate.finished(index, millis[index]);
      ended.set(index);
    }
    estimate.setEnded(ended);
  }
}
