package io.gleaner.faults.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShapeTest {
  @Test
  void items_that_never_succeed_come_in_many_runs_and_end_in_each_way() {
    List<Deaths> seen = new ArrayList<>();
    for (int run = 0; run < 14; run++) {
      seen.add(Shape.of(run, 1, 60, 3_000).deaths());
    }
    assertThat(seen.subList(0, 3)).containsExactly(Deaths.NONE, Deaths.TOLERATED, Deaths.NONE);
    assertThat(seen).contains(Deaths.values());
  }

  @Test
  void one_kills_its_worker_every_time_others_fail_every_time_or_at_once() {
    Shape shape = Shape.of(4, 1, 60, 3_000);

    assertThat(shape.doomed()).isEqualTo(Set.of(15, 20, 25, 55));
    List<Shape.Item> items = shape.list(1);
    assertThat(items.get(20).flavour()).isEqualTo("deadly");
    assertThat(items.get(15).flavour()).isEqualTo("failing");
    assertThat(items.get(25).flavour()).isEqualTo("hopeless");
  }

  @Test
  void an_item_that_kills_its_worker_every_time_has_no_neighbours() {
    assertThat(Shape.of(1, 1, 60, 3_000).concurrency()).isEqualTo(1);
    assertThat(Shape.of(1, 1, 60, 3_000).maxAttempts()).isEqualTo(8);
    assertThat(Shape.of(0, 1, 60, 3_000).doomed()).isEmpty();
  }

  @Test
  void every_second_run_is_of_many_brief_items_and_some_that_kill_their_workers() {
    Shape shape = Shape.of(3, 1, 60, 3_000);
    assertThat(shape.brief()).isTrue();
    assertThat(shape.items()).isEqualTo(480);
    assertThat(shape.list(1)).filteredOn(item -> item.flavour().equals("brief")).hasSize(428);
    assertThat(shape.list(1)).filteredOn(item -> item.flavour().equals("suicide")).hasSize(2);
    assertThat(IntStream.range(0, 8).filter(run -> Shape.of(run, 1, 60, 3_000).brief()))
        .containsExactly(1, 3, 5, 7);
    assertThat(Shape.of(1, 1, 60, 3_000).list(1).get(20).flavour()).isEqualTo("deadly");
  }

  @Test
  void some_runs_have_items_that_find_others() {
    Shape shape = Shape.of(0, 1, 60, 3_000);
    assertThat(shape.list(1)).filteredOn(item -> item.flavour().equals("finder")).hasSize(6);
    assertThat(shape.all()).isEqualTo(60 + 6 * 2);
    assertThat(Shape.of(4, 1, 60, 3_000).all()).isEqualTo(60);
  }

  @Test
  void every_second_run_of_few_items_speculates() {
    assertThat(IntStream.range(0, 24).filter(run -> Shape.of(run, 1, 60, 3_000).speculates()))
        .containsExactly(2, 14)
        .allMatch(run -> Shape.of(run, 1, 60, 3_000).sparse());
  }
}
