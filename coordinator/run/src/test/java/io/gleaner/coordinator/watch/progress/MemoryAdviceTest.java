package io.gleaner.coordinator.watch.progress;

import static io.gleaner.resources.MemorySize.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.watch.statistics.UsageHistory;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.ResourceUsage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemoryAdviceTest {
  private final UsageHistory history = new UsageHistory(ItemNames.WITHOUT_KEY);

  @Test
  void theLargestOfManyItemsDecidesWithATenthToSpare() {
    for (int index = 0; index < 200; index++) {
      ended(index, (index == 120 ? 300 : index) * MIB, "");
    }

    assertThat(advice(1000))
        .hasValue(
            "item 121 \"x\" used the most memory, 300M, so --item-memory 330M would have been enough.");
    assertThat(history.usage().largest()).hasSize(50);
    assertThat(history.usage().cpuMillis()).isEqualTo(200 * 7);
  }

  @Test
  void aSizeThatSufficedIsNotRaised() {
    ended(0, 99 * MIB, "");

    assertThat(advice(100).orElseThrow()).contains("--item-memory 100M would");
  }

  @Test
  void nothingIsCalledEnoughUntilTheItemThatRanOutHasSucceeded() {
    ended(0, 401 * MIB, "out of memory: it used more than 400M");
    assertThat(advice(100).orElseThrow())
        .startsWith("1 item ran out of memory in the last attempt");

    ended(0, 500 * MIB, "");
    assertThat(advice(800).orElseThrow()).contains("--item-memory 550M would");
  }

  @Test
  void thereIsNoAdviceWithoutAMeasurement() {
    ended(0, -1, "");

    assertThat(advice(100)).isEmpty();
  }

  @Test
  void thereIsNoAdviceIfAnItemHasRunUnmeasured() {
    ended(0, 9 * MIB, "");
    ended(1, ResourceUsage.UNKNOWN, 1, "");
    assertThat(advice(500)).as("a skipped item does not matter").isPresent();

    ended(2, ResourceUsage.UNKNOWN, 4000, "");
    assertThat(advice(500)).isEmpty();
  }

  @Test
  void itemsWithTheirOwnAmountsAreNotAdvisedToShareOne() {
    ended(0, 99 * MIB, "");

    assertThat(advice(0)).hasValue("item 1 \"x\" used the most memory, 99M.");
  }

  private Optional<String> advice(long mebibytes) {
    return MemoryAdvice.of(history, mebibytes * MIB);
  }

  private void ended(long index, long peak, String error) {
    ended(index, new ResourceUsage(peak, 7), 10, error);
  }

  private void ended(long index, ResourceUsage usage, long millis, String error) {
    history.accept(
        new ItemResult(
            index,
            index,
            Bytes.utf8("x"),
            1,
            "w",
            "host",
            error.isEmpty(),
            0,
            0,
            millis,
            Bytes.EMPTY,
            error,
            OutputFile.NONE,
            List.of(),
            LargeOutput.NONE,
            usage));
  }
}
