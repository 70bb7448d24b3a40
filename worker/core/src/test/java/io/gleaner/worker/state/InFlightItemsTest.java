package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

/** Compares {@link InFlightItems} with a plain map. */
class InFlightItemsTest {
  private static final int INDEXES = 40;
  private static final int LANES = 3;
  private static final List<Step> STEPS = List.of(Step.values());

  @Test
  void afterAnyChangesItHoldsWhatAMapWouldAndCountsIt() {
    Random random = new Random(7);
    InFlightItems inFlight = new InFlightItems();
    Map<Long, InFlightItem> map = new TreeMap<>();
    for (int step = 0; step < 2_000; step++) {
      List<InFlightItem> before = List.copyOf(map.values());
      InFlightItems next = inFlight.copy();
      for (int change = random.nextInt(6); change > 0; change--) {
        long index = random.nextInt(INDEXES);
        if (random.nextInt(3) == 0) {
          next.remove(index);
          map.remove(index);
        } else {
          InFlightItem item = item(index, STEPS.get(random.nextInt(STEPS.size())), random);
          next.put(item);
          map.put(index, item);
        }
        assertThat(next.values()).isEqualTo(List.copyOf(map.values()));
      }
      assertSameAs(map, next);
      assertThat(inFlight.values()).as("what it was made from").isEqualTo(before);
      inFlight = next;
    }
  }

  private static void assertSameAs(Map<Long, InFlightItem> map, InFlightItems items) {
    assertThat(items.isEmpty()).isEqualTo(map.isEmpty());
    assertThat(items.size()).isEqualTo(map.size());
    for (Step each : STEPS) {
      assertThat(items.inStep(each)).isEqualTo(at(map, each));
      assertThat(items.count(each)).isEqualTo(at(map, each).size());
    }
    for (long index = -1; index <= INDEXES; index++) {
      assertThat(items.get(index)).isSameAs(map.get(index));
    }
    for (int lane = 0; lane <= LANES; lane++) {
      assertThat(items.deliveries(lane)).isEqualTo(deliveries(map, lane));
    }
  }

  @Test
  void aSnapshotDoesNotShowLaterChanges() {
    InFlightItems items = new InFlightItems();
    items.put(item(1, Step.WAITING));
    items.put(item(2, Step.WAITING));
    List<Long> seen = new ArrayList<>();
    for (InFlightItem each : items.inStep(Step.WAITING)) {
      seen.add(each.index());
      items.put(each.resetTo(Step.PARKED));
      items.put(item(3, Step.WAITING));
    }
    assertThat(seen).containsExactly(1L, 2L);
    assertThat(items.count(Step.PARKED)).isEqualTo(2);
  }

  private static List<InFlightItem> at(Map<Long, InFlightItem> map, Step step) {
    return map.values().stream().filter(each -> each.step == step).toList();
  }

  private static int deliveries(Map<Long, InFlightItem> map, int lane) {
    return (int)
        map.values().stream()
            .flatMap(each -> each.deliveries.stream())
            .filter(id -> id.lane() == lane)
            .count();
  }

  /** Returns an item with one to three deliveries. */
  private static InFlightItem item(long index, Step step, Random random) {
    InFlightItem item = item(index, step);
    for (int more = random.nextInt(3); more > 0; more--) {
      DeliveryId id = new DeliveryId(1 + random.nextInt(LANES), random.nextInt(INDEXES));
      item = item.withDeliveries(item.deliveries.plus(id));
    }
    return item;
  }

  private static InFlightItem item(long index, Step step) {
    WorkItem work = new WorkItem(index, Bytes.EMPTY);
    return new InFlightItem(work, TreePSet.singleton(new DeliveryId(1, index))).resetTo(step);
  }
}
