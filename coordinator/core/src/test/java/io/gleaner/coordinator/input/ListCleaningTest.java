package io.gleaner.coordinator.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.input.ValueSource.Content;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists as editors and other systems save them. */
@NullMarked
class ListCleaningTest {
  private static final ItemCut LINES = new ItemCut(ItemFormat.LINES, 1000);
  private static final ItemCut OLDER_JOB =
      LINES.with(new Cleaning(true, false, 0, false, null, new InputNotices()));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a\r\nb c\r\nsüd\r\n",
        "a\rb c\rsüd\r",
        "a\r\nb c\rsüd\n",
        "a\r\r\nb c\r\r\nsüd\r\r\n",
        "\uFEFFa\nb c\nsüd\n",
        "a\nb c\n\uFEFFsüd\n",
        "\uFEFFa\r\nb c\r\nsüd\r\n\r\n\r\n"
      })
  void aSavedListGivesTheItemsOfTheCleanOneWithOneNotice(String list) {
    Reading reading = Reading.of(LINES, list);
    assertThat(reading.items()).containsExactly("a", "b c", "süd");
    assertThat(reading.notices()).singleElement().asString().contains("--raw-items");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void unicodeWithAByteOrderMarkIsConverted(String encoding) {
    Reading reading = Reading.of(LINES, "\uFEFFsüd\r\n上😀\r\n".getBytes(Charset.forName(encoding)));
    assertThat(reading.items()).containsExactly("süd", "上😀");
    assertThat(reading.notices())
        .containsExactly(
            "in: converted %s to UTF-8 and removed carriage returns. --raw-items turns this cleaning off."
                .formatted(encoding.substring(0, 6)));
  }

  @Test
  void truncatedUtf16IsRefused() {
    byte[] whole = "\uFEFFab".getBytes(UTF_16LE);
    assertThatThrownBy(() -> Reading.of(LINES, Arrays.copyOf(whole, whole.length - 1)))
        .hasMessageStartingWith("in begins as UTF-16 but does not continue so");
  }

  @Test
  void utf16WithoutItsMarkIsNamed() {
    assertThat(Reading.of(LINES, "ab\n".getBytes(UTF_16LE)).notices())
        .singleElement()
        .asString()
        .contains("UTF-16", "-0");
  }

  @Test
  void aCleanListIsReadInSilenceWhateverItsEncoding() {
    assertThat(Reading.of(LINES, "a\n b\n").notices()).isEmpty();
    byte[] latin = "\u00ffa\n\u00e9\u00a0\n".getBytes(ISO_8859_1);
    assertThat(Inputs.drain(LINES.read(new ByteArrayInputStream(latin), "in", first -> {})))
        .containsExactly(Bytes.latin1("\u00ffa"), Bytes.latin1("\u00e9\u00a0"));
  }

  @Test
  void blankLinesAreSkippedInSilenceWhereEachLineIsAnItem() {
    assertThat(Reading.of(LINES, "\na\n\n \t\nb\n\n"))
        .isEqualTo(new Reading(List.of("a", "b"), List.of()));
  }

  @Test
  void blankLinesKeepTheirPlacesInGroupsAndPairs() {
    assertThat(Reading.of(LINES.with(Batching.of(2)), "a\n\nb\nc\n\n").items())
        .containsExactly("[\"a\",\"\"]", "[\"b\",\"c\"]");
    List<Content> paired =
        List.of(
            new Content("left", Bytes.utf8("a\n\nc\n"), false),
            new Content("right", Bytes.utf8("1\n2\n3\n"), true));
    assertThat(Inputs.drain(new Combinations(paired, LINES, false).items()))
        .map(Bytes::text)
        .containsExactly("[\"a\",\"1\"]", "[\"\",\"2\"]", "[\"c\",\"3\"]");
  }

  @Test
  void anOlderJobKeepsBlankLinesInTheMiddleWithOneWarningThatNamesTheLine() {
    Reading reading = Reading.of(OLDER_JOB, "a\n\n \nb \n");
    assertThat(reading.items()).containsExactly("a", "", " ", "b ");
    assertThat(reading.notices())
        .singleElement()
        .asString()
        .contains("line 2 of in is blank", "-r");
    assertThat(Reading.of(OLDER_JOB, "a\r\r\rb\r\r").items()).containsExactly("a", "", "", "b");
  }

  @Test
  void trailingSpacesStayWithOneWarningThatNamesTheLine() {
    Reading reading = Reading.of(LINES, "a\nb \nc\t\n");
    assertThat(reading.items()).containsExactly("a", "b ", "c\t");
    assertThat(reading.notices()).singleElement().asString().contains("line 2 of in", "--trim");
  }

  @Test
  void optionsRemoveBlankLinesSpacesAndLeadingLinesWithoutANotice() {
    Cleaning all = new Cleaning(true, true, 1, true, Trim.BOTH, new InputNotices());
    assertThat(Reading.of(LINES.with(all), "title\n a \n\n \nb\n\n"))
        .isEqualTo(new Reading(List.of("a", "b"), List.of()));
  }

  @Test
  void withoutCleaningAndWithNulEveryByteIsKept() {
    ItemCut raw = LINES.with(Cleaning.of(InputRule.RAW, new InputNotices()));
    assertThat(Reading.of(raw, "\uFEFFa\r\nb \n\n"))
        .isEqualTo(new Reading(List.of("\uFEFFa\r", "b ", ""), List.of()));
    assertThat(Reading.of(new ItemCut(ItemFormat.NUL, 1000), "\uFEFFa\r\n\0b \0\0"))
        .isEqualTo(new Reading(List.of("\uFEFFa\r\n", "b ", ""), List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\n", "a\r", "\uFEFFa\r"})
  void aSlowPipeYieldsALineAsSoonAsItEnds(String arrived) {
    assertThat(Reading.firstOfSlowPipe(LINES, arrived.getBytes(UTF_8))).isEqualTo("a");
  }

  @Test
  void soDoesOneInUtf16() {
    assertThat(Reading.firstOfSlowPipe(LINES, "\uFEFFa\r".getBytes(UTF_16LE))).isEqualTo("a");
  }

  @Test
  void anEndlessRunOfBlankLinesIsPassedOn() {
    ChunkedInput endless =
        new ChunkedInput() {
          @Override
          byte[] nextChunk() {
            return (" ".repeat(999) + "\n").getBytes(UTF_8);
          }
        };
    assertThat(OLDER_JOB.read(endless, "in", first -> {}).next()).isNotNull();
  }

  @Test
  void jsonLinesAndColumnsAreCleanedToo() {
    ItemCut json = new ItemCut(ItemFormat.JSONL, 1000);
    assertThat(Reading.of(json, "\uFEFF[\"ü\"]\r[2]\r".getBytes(UTF_16LE)).items())
        .containsExactly("[\"ü\"]", "[2]");
    assertThat(Reading.of(json, "[1]\r\n\r\n[2] \r\n\r\n"))
        .isEqualTo(new Reading(List.of("[1]", "[2]"), List.of()));
    assertThat(Reading.of(LINES.with(TableRule.separatedBy(",")), "\uFEFFa,b\rc,d\r").items())
        .containsExactly("[\"a\",\"b\"]", "[\"c\",\"d\"]");
  }
}
