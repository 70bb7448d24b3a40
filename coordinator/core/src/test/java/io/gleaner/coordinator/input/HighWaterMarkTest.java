package io.gleaner.coordinator.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class HighWaterMarkTest {
  @Test
  void aCheckedCursorStandsBehindTheMarkAndItsDigestCarriesOn() {
    List<Bytes> items = Inputs.texts("a", "b", "c");
    HighWaterMark mark = markOf(items.subList(0, 2));
    ItemCursor cursor = Inputs.of(items);
    ItemDigest digest = mark.check(cursor);
    assertThat(cursor.next()).satisfies(item -> assertThat(item.body().text()).isEqualTo("c"));
    digest.add(Bytes.utf8("c"));
    assertThat(digest.hex()).isEqualTo(markOf(items.subList(0, 3)).digest());
  }

  @Test
  void aMarkOfNothingFitsAnyInput() {
    assertThat(new ItemDigest().mark().check(Inputs.of(List.of())).count()).isZero();
    ItemCursor cursor = Inputs.of(Inputs.texts("a"));
    assertThat(new HighWaterMark(0, "").check(cursor).count()).isZero();
    assertThat(cursor.next()).satisfies(item -> assertThat(item.body().text()).isEqualTo("a"));
  }

  @Test
  void aChangedInputIsRefused() {
    HighWaterMark mark = markOf("a", "b");
    assertThatThrownBy(() -> mark.check(Inputs.of(Inputs.texts("a", "B", "c"))))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageContaining("differs among its first 2 items");
  }

  @Test
  void aShorterInputIsRefused() {
    HighWaterMark mark = markOf("a", "b");
    assertThatThrownBy(() -> mark.check(Inputs.of(Inputs.texts("a"))))
        .hasMessageContaining("it has 1 items, and 2 were taken");
  }

  @Test
  void theCutsBetweenItemsCount() {
    assertThat(markOf("ab", "c").digest()).isNotEqualTo(markOf("a", "bc").digest());
    assertThat(markOf("").digest()).isNotEqualTo(markOf().digest());
  }

  @Test
  void theDigestIsTheOneThatLedgersAlreadyHold() {
    // CRC-32 and CRC-32C of 0 0 0 1 'a' 0 0 0 0. Another digest needs another LAYOUT of the ledger.
    assertThat(markOf("a", "").digest()).isEqualTo("890799f6403db3ef");
  }

  private static HighWaterMark markOf(String... items) {
    return markOf(Inputs.texts(items));
  }

  private static HighWaterMark markOf(List<Bytes> items) {
    ItemDigest digest = new ItemDigest();
    items.forEach(digest::add);
    return digest.mark();
  }
}
