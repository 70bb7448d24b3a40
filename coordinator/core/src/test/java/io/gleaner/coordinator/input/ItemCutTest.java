package io.gleaner.coordinator.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.ledger.InputRule;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Items with columns: the rows of tables, parts of lines, some lines together. */
@NullMarked
class ItemCutTest {
  private static final int LIMIT = 1000;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,title\n1,a b\n",
        "id,title\r\n1,a b\r\n",
        "id,title\n1,a b",
        "id\ttitle\n1\ta b\n",
        "id;title\n1;a b\n",
        "id|title\n1|a b\n",
        "\uFEFFid,title\n1,a b\n",
        "\uFEFF\"id\",\"title\"\n\"1\",\"a b\"",
        "id, title \n\n1,a b\n\n",
        "id;title\r\n;\r\n1;a b\r\n;\r\n;\r\n"
      })
  void aTableHasNamedColumns(String table) {
    assertThat(csv(table)).containsExactly("{\"id\":\"1\",\"title\":\"a b\"}");
  }

  @Test
  void whatIsQuotedMayHaveAnything() {
    assertThat(csv("\"a,b\",c\n\"1\n2\",\"say \"\"hi\"\"\"\n\"\",5\" pipe\n"))
        .containsExactly(
            "{\"a,b\":\"1\\n2\",\"c\":\"say \\\"hi\\\"\"}", "{\"a,b\":\"\",\"c\":\"5\\\" pipe\"}");
  }

  @Test
  void aFirstColumnWithoutANameGoesByItsNumber() {
    assertThat(csv(",id\n0,a\n")).containsExactly("{\"1\":\"0\",\"id\":\"a\"}");
  }

  @Test
  void anotherSeparatorCanBeSaid() {
    assertThat(
            drain(
                new ItemCut(ItemFormat.CSV, LIMIT).with(TableRule.separatedBy("|")),
                "a,b|c\n1|2\n"))
        .containsExactly("{\"a,b\":\"1\",\"c\":\"2\"}");
  }

  @Test
  void bytesThatAreNotUtf8AreKept() {
    byte[] table = "pr\u00e9nom\nAndr\u00e9\n".getBytes(ISO_8859_1);
    List<Bytes> items =
        Inputs.drain(
            new ItemCut(ItemFormat.CSV, LIMIT)
                .read(new ByteArrayInputStream(table), "t.csv", first -> {}));
    assertThat(items.stream().map(Columns::of))
        .containsExactly(new Columns(List.of("pr\u00e9nom"), List.of(Bytes.latin1("Andr\u00e9"))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "id,title", "id,title\n"})
  void aTableWithoutRowsHasNoItems(String table) {
    assertThat(csv(table)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "a,b;1,2;3|Line 3 of t.csv has another number of columns than the header: 1, not 2.",
        "a,b;1,2,3|Line 2 of t.csv has another number of columns than the header: 3, not 2.",
        "a,b;\"1;2\",3;4|Line 4 of t.csv has another number of columns than the header: 1, not 2.",
        "a,,b;1,2,3|Line 1 of t.csv is the header, and gives column 2 no name.",
        "a,b,a;1,2,3|Line 1 of t.csv is the header, and names columns 1 and 3 both a.",
        "a,b;1,\"2;3,4;|Line 2 of t.csv is not valid CSV: the quote that opens column 2 is never closed.",
        "a,b;1,\"2|Line 2 of t.csv is not valid CSV: the quote that opens column 2 is never closed.",
        "a,b;1,2;\"3\"x,4|Line 3 of t.csv is not valid CSV: text follows the quote that closes column 1.",
      })
  void aMistakeInATableIsToldWithItsPlace(String table, String sentence) {
    assertThatThrownBy(() -> csv(table.replace(';', '\n')))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageStartingWith(sentence);
  }

  @Test
  void aTableInUtf16IsRefusedIfItIsNotCleaned() {
    byte[] table = "\u00ff\u00fea\0".getBytes(ISO_8859_1);
    assertThatThrownBy(() ->
            new ItemCut(ItemFormat.CSV, LIMIT)
                .with(Cleaning.of(InputRule.RAW, new InputNotices()))
                .read(new ByteArrayInputStream(table), "t.csv", first -> {})
                .next())
        .hasMessage("t.csv is UTF-16. Save it as UTF-8.");
  }

  @Test
  void aRowThatIsTooLongIsRefused() {
    assertThatThrownBy(() -> csv("a\n" + "x".repeat(LIMIT)))
        .hasMessageStartingWith("Item 1 (line 2 of t.csv) has 1008 bytes; the limit is 1000.");
  }

  @Test
  void linesAreCutIntoColumnsWithoutTheSpaceRoundThem() {
    ItemCut cut = new ItemCut(ItemFormat.LINES, LIMIT).with(TableRule.separatedBy(":|→"));
    assertThat(drain(cut, "a : b:\n\nc→ d e :f"))
        .containsExactly("[\"a\",\"b\",\"\"]", "[\"c\",\"d e\",\"f\"]");
    assertThatThrownBy(() -> drain(cut, "a:b\n\nc"))
        .hasMessage(
            "Line 3 of t.csv has another number of columns than the lines before: 1, not 2.");
    assertThatThrownBy(
            () -> drain(new ItemCut(ItemFormat.LINES, LIMIT).with(TableRule.separatedBy("(")), "a"))
        .hasMessage("--colsep '(' is not a regular expression: unclosed group.");
    assertThatThrownBy(() ->
            drain(new ItemCut(ItemFormat.LINES, LIMIT).with(TableRule.separatedBy("|")), "a|b"))
        .hasMessageContaining("write | as '[|]'");
    assertThat(
            drain(new ItemCut(ItemFormat.LINES, LIMIT).with(TableRule.separatedBy("[|]")), "a|b"))
        .containsExactly("[\"a\",\"b\"]");
  }

  @Test
  void someLinesAreOneItemAndTheLastOneMayHaveFewer() {
    assertThat(drain(new ItemCut(ItemFormat.LINES, LIMIT).with(Batching.of(2)), "a\n\nb"))
        .containsExactly("[\"a\",\"\"]", "[\"b\"]");
  }

  @Test
  void aSeparatorOfSeveralBytesLeavesNoneInTheValues() {
    assertThat(
            drain(
                new ItemCut(ItemFormat.CSV, LIMIT).with(TableRule.separatedBy("§")), "a§b\n1°§2\n"))
        .containsExactly("{\"a\":\"1°\",\"b\":\"2\"}");
  }

  private static List<String> csv(String table) {
    return drain(new ItemCut(ItemFormat.CSV, LIMIT), table);
  }

  private static List<String> drain(ItemCut cut, String input) {
    return Inputs.drain(
            cut.read(new ByteArrayInputStream(Bytes.utf8(input).array()), "t.csv", first -> {}))
        .stream()
        .map(Bytes::text)
        .toList();
  }
}
