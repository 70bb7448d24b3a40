package io.gleaner.coordinator.watch.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
class OrderAdviceTest {
  @Test
  void aLongItemAtTheEndGetsTheAdvice() {
    assertThat(advice(4, 0, "30x10 1x100"))
        .hasValue(
            "the run spent 1 min 30 s waiting for its last item. Starting long items first, with --longest-first or --largest-first, could save 1 min 07 s.");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a short run, 4, 0, 30x1 1x10",
    "the long item came first, 4, 0, 1x300 30x10",
    "equal items, 4, 0, 5x100",
    "one long item more than slots, 4, 0, 20x1 5x100",
    "one slot, 1, 0, 10x10 1x100",
    "a slow pipe, 4, 10, 10x1 1x100",
    "a small part of the run, 4, 0, 400x10 1x100",
    "no items, 4, 0, 0x1"
  })
  void thereIsNoneIfAnotherOrderWouldHardlyHelp(String why, int slots, int gap, String list) {
    assertThat(advice(slots, gap, list)).as(why).isEmpty();
  }

  /** Simulates a run of groups of COUNTxSECONDS, whose items arrive {@code gap} seconds apart. */
  private static Optional<String> advice(int slots, int gap, String list) {
    OrderAdvice advice = new OrderAdvice();
    advice.running(slots);
    PriorityQueue<Long> freeAt = new PriorityQueue<>(Collections.nCopies(slots, 0L));
    long index = 0;
    for (String group : list.split(" ", -1)) {
      String[] parts = group.split("x", -1);
      for (int i = 0; i < Integer.parseInt(parts[0]); i++, index++) {
        long start = Math.max(freeAt.remove(), index * gap * 1000);
        long millis = Long.parseLong(parts[1]) * 1000;
        freeAt.add(start + millis);
        advice.accept(
            new ItemResult(
                index,
                index,
                Bytes.EMPTY,
                1,
                "w",
                true,
                0,
                start,
                millis,
                Bytes.EMPTY,
                "",
                OutputFile.NONE,
                List.of()));
      }
    }
    return advice.sentence();
  }
}
