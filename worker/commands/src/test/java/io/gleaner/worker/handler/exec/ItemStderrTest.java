package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ItemStderrTest {
  private final List<String> lines = new ArrayList<>();
  private final ItemStderr stderr =
      new ItemStderr(
          (item, line) -> lines.add(line),
          new Assignment("job", 7, 1, 1, 1, Bytes.EMPTY, List::of),
          AttemptLogs.NONE);

  @Test
  void aLineMayComeInPiecesAndTheLastNeedsNoEnd() {
    accept("fir");
    accept("st\n\nse");
    accept("cond");
    assertThat(lines).containsExactly("first", "");
    stderr.end();
    assertThat(lines).containsExactly("first", "", "second");
  }

  @Test
  void anOverlongLineComesInPiecesThatCutNoCharacter() {
    accept("x" + "ä".repeat(ItemStderr.MAX_LINE_BYTES) + "\n");
    assertThat(lines).hasSize(3).noneMatch(line -> line.contains("\ufffd"));
    assertThat(String.join("", lines)).isEqualTo("x" + "ä".repeat(ItemStderr.MAX_LINE_BYTES));
    assertThat(lines)
        .allMatch(
            line -> line.getBytes(StandardCharsets.UTF_8).length <= ItemStderr.MAX_LINE_BYTES);
  }

  @Test
  void bytesThatAreNoTextAreReplaced() {
    stderr.accept(new byte[] {'a', (byte) 0xff, 'b', '\n'}, 4);
    assertThat(lines).containsExactly("a\ufffdb");
  }

  @Test
  void bytesThatOnlyContinueCharactersAreSplitToo() {
    byte[] odd = new byte[ItemStderr.MAX_LINE_BYTES + 10];
    Arrays.fill(odd, (byte) 0x80);
    stderr.accept(odd, odd.length);
    stderr.end();
    assertThat(lines.stream().mapToInt(String::length).sum()).isEqualTo(odd.length);
  }

  @Test
  void theTailIsTheLastFourKilobytesAndBeginsWithAWholeCharacter() {
    for (int i = 0; i < 1000; i++) {
      accept("line " + i + " ");
    }
    accept("x".repeat(ItemStderr.TAIL - 4) + "end");
    assertThat(stderr.tail()).hasSize(ItemStderr.TAIL).startsWith(" xxx").endsWith("xend");
    accept("ä".repeat(ItemStderr.TAIL) + "!");
    assertThat(stderr.tail()).startsWith("ä").endsWith("ä!").doesNotContain("\ufffd");
  }

  @Test
  void aProgressBarBecomesALineNowAndThen() {
    long interval = ItemStderr.PROGRESS_INTERVAL_NANOS;
    accept("\r10%", 0);
    accept("\r20%", interval / 2);
    assertThat(lines).isEmpty();

    accept("\r30%", interval);
    accept("\r40%\r100%\nnext\n", interval + 1);
    assertThat(lines).containsExactly("30%", "100%", "next");
  }

  private void accept(String text, long now) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    stderr.accept(bytes, bytes.length, now);
  }

  private void accept(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    stderr.accept(bytes, bytes.length);
  }
}
