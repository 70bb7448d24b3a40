package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.items.fill.NextList.KnownItems;
import io.gleaner.item.Bytes;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class KnownItemsTest {
  private final KnownItems known = new KnownItems();

  @Test
  void equalItemsAreFoundAsOftenAsTheyWereAddedTheLastFirst() {
    known.add(Bytes.utf8("a"), 1);
    known.add(Bytes.utf8("b"), 2);
    known.add(Bytes.utf8("a"), 3);
    assertThat(known.take(Bytes.utf8("a"))).isEqualTo(3);
    assertThat(known.take(Bytes.utf8("a"))).isEqualTo(1);
    assertThat(known.take(Bytes.utf8("a"))).isEqualTo(-1);
    assertThat(known.take(Bytes.utf8("b"))).isEqualTo(2);
    assertThat(known.take(Bytes.EMPTY)).isEqualTo(-1);
  }

  @Test
  void eachOfManyIsFoundOnce() {
    int many = 100_000;
    for (int i = 0; i < many; i++) {
      known.add(Bytes.utf8("item " + i / 2), i);
    }
    for (int i = 0; i < many; i++) {
      assertThat(known.take(Bytes.utf8("item " + i / 2)) / 2).isEqualTo(i / 2);
    }
    assertThat(known.take(Bytes.utf8("item 7"))).isEqualTo(-1);
  }
}
