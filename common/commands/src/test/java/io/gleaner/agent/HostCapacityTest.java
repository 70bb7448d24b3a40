package io.gleaner.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Size;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostCapacityTest {
  @Test
  void theAgentGetsAllThatItemsNeed() {
    ItemResources mixed =
        new ItemResources(
            0,
            1 << 20,
            0,
            List.of("0", "GPU-a"),
            Set.of(Resource.CPUS, Resource.GPUS),
            new Size(1500, 1 << 30, 0));

    for (ItemResources needs : List.of(mixed, ItemResources.NONE)) {
      assertThat(HostCapacity.decode(HostCapacity.encode(needs))).isEqualTo(needs);
    }
  }
}
