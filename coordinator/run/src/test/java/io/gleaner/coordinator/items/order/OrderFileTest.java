package io.gleaner.coordinator.items.order;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.policy.StartOrder;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrderFileTest {
  @Test
  void allBadWeightsAreReportedTogether() {
    try (ItemCursor list = ItemSource.of(List.of("long", "5m", "NA")).items()) {
      assertThatThrownBy(
              () -> OrderFile.temporary(list, new StartOrder("{}", false, false)).close())
          .hasMessageContainingAll("2 values", "Cannot sort item 1", "Cannot sort item 3");
    }
  }
}
