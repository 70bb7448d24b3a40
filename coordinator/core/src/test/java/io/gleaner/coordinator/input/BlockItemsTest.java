package io.gleaner.coordinator.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BlockItemsTest {
  private static final Bytes NEWLINE = Bytes.utf8("\n");

  @Test
  void aBlockHasTheWholeLinesThatFitAndALongLineGetsItsOwn() {
    assertThat(blocks(bySize(5, false), "a\nb\nc\nlong line\r\n\nd"))
        .containsExactly("a\nb\n", "c\n", "long line\r\n", "\nd");
  }

  @Test
  void aBlockMayEndWithTheLineThatExceedsItsSize() {
    assertThat(blocks(bySize(4, true), "a\nb\nc\nd\n")).containsExactly("a\nb\nc\n", "d\n");
  }

  @Test
  void anEmptyInputHasNoBlocks() {
    assertThat(blocks(bySize(5, false), "")).isEmpty();
  }

  @Test
  void recordsCanBeCountedAndKeptTogether() {
    assertThat(blocks(new BlockRule(1, false, 2, 1, NEWLINE, Bytes.EMPTY, 0), "a\nb\nc\n"))
        .containsExactly("a\nb\n", "c\n");
    assertThat(blocks(new BlockRule(7, false, 0, 2, NEWLINE, Bytes.EMPTY, 0), "a\nb\nc\nd\ne\n"))
        .containsExactly("a\nb\n", "c\nd\ne\n");
  }

  @Test
  void aHeaderIsRepeatedInEveryBlock() {
    assertThat(blocks(new BlockRule(9, false, 1, 1, NEWLINE, Bytes.EMPTY, 1), "h\na\nb\n"))
        .containsExactly("h\na\n", "h\nb\n");
  }

  @Test
  void recordsMayBeKnownByHowTheyStart() {
    BlockRule fasta = new BlockRule(99, false, 1, 1, Bytes.EMPTY, Bytes.utf8(">"), 0);
    assertThat(blocks(fasta, ">a\nAC\n>b\nGT\n")).containsExactly(">a\nAC\n", ">b\nGT\n");
  }

  @Test
  void theBlocksOfAnyInputAddUpToIt() {
    Random random = new Random(1);
    List<String> marks = List.of("", "\n", ">", "\n\n", "a>");
    for (int round = 0; round < 300; round++) {
      StringBuilder input = new StringBuilder();
      random.ints(random.nextInt(40), 0, 4).forEach(i -> input.append("a>\n\r".charAt(i)));
      String end = marks.get(random.nextInt(5));
      String start = marks.get(end.isEmpty() ? 1 + random.nextInt(4) : random.nextInt(5));
      BlockRule rule =
          new BlockRule(
              1 + random.nextInt(9),
              random.nextBoolean(),
              random.nextInt(3),
              1 + random.nextInt(2),
              Bytes.utf8(end),
              Bytes.utf8(start),
              0);
      List<String> blocks = blocks(rule, input.toString());
      assertThat(String.join("", blocks)).as("%s", rule).isEqualTo(input.toString());
      assertThat(blocks).doesNotContain("");
    }
  }

  @Test
  void aFullBlockDoesNotWaitForMoreInput() {
    BlockRule two = new BlockRule(99, false, 2, 1, NEWLINE, Bytes.EMPTY, 0);
    assertThat(Reading.firstOfSlowPipe(cut(two), "a\nb\n".getBytes(UTF_8))).isEqualTo("a\nb\n");
  }

  @Test
  void tooManyRecordsForAnItemAreRefused() {
    BlockRule many = new BlockRule(1, false, 99, 1, NEWLINE, Bytes.EMPTY, 0);
    assertThatThrownBy(() -> blocks(many, "a\n".repeat(99)))
        .hasMessageStartingWith("Block 1 of in has more than 100 bytes");
  }

  private static BlockRule bySize(int bytes, boolean cutAfterSize) {
    return new BlockRule(bytes, cutAfterSize, 0, 1, NEWLINE, Bytes.EMPTY, 0);
  }

  private static List<String> blocks(BlockRule rule, String input) {
    return Reading.of(cut(rule), input).items();
  }

  private static ItemCut cut(BlockRule rule) {
    Cleaning none = Cleaning.of(InputRule.RAW, new InputNotices());
    return new ItemCut(
        ItemFormat.BLOCKS, 100, NEWLINE, none, TableRule.DEFAULT, Batching.NONE, rule);
  }
}
