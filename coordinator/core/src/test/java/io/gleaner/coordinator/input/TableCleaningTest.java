package io.gleaner.coordinator.input;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Columns;
import io.gleaner.ledger.InputRule;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables as spreadsheets save them and people type them. */
@NullMarked
class TableCleaningTest {
  private static final ItemCut CSV = new ItemCut(ItemFormat.CSV, 8 << 20);
  private static final String ELM = "{\"name\":\"elm\",\"rate\":\"1\"}";
  private static final String OAK = "{\"name\":\"red, oak\",\"rate\":\"\"}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sep=;\r\nname;rate\r\nelm;1\r\nred, oak;\r\n",
        "\uFEFF\"sep=:\"\nname:rate\nelm:1\nred, oak:\n",
        "name,rate,\nelm,1,\n\"red, oak\",,\n",
        "name,rate\nelm,1,\n\"red, oak\",,,\n",
        "name,rate,,\nelm,1\n\"red, oak\",\n",
        "name,rate\nelm,1\n   \n\"red, oak\",\n , \n",
        "name, rate\nelm, 1\n\"red, oak\", \n",
        "name, \"rate\"\nelm, \"1\"\n\"red, oak\", \"\"\n",
        "Trees of 2024\nname;rate\nelm;1\nred, oak;\n",
        "Trees,\r\n,\r\nname,rate\r\nelm,1\r\n\"red, oak\",\r\n",
        "# Exported: today, 9:00\r# 5\" pots\rname\trate\relm\t1\rred, oak\t\r",
        "Details,Values\nname,rate\nelm,1\n\"red, oak\",\n",
        "Name,Trial 7\nname,rate\nelm,1\n\"red, oak\",\n",
        "\"A title\nof two lines\"\n\nname,rate\nelm,1\n\"red, oak\",\n"
      })
  void aSavedTableGivesTheItemsOfTheCleanOneWithOneNotice(String table) {
    Reading reading = Reading.of(using("NAME", "rate"), table);
    assertThat(reading.items()).containsExactly(ELM, OAK);
    assertThat(reading.notices()).singleElement().asString().contains("--raw-items");
  }

  @Test
  void utf16IsConvertedIfItHasItsMarkAndRefusedIfNot() {
    assertThat(Reading.of(CSV, "\uFEFFname\trate\r\nelm\t1\r\n".getBytes(UTF_16LE)).items())
        .containsExactly(ELM);
    assertThatThrownBy(() -> Reading.of(CSV, "name\trate\r\nelm\t1\r\n".getBytes(UTF_16LE)))
        .hasMessageContaining("UTF-16 without a byte order mark");
  }

  @Test
  void aWorkbookIsRefusedByName() {
    assertThatThrownBy(() -> Reading.of(CSV, "PK\3\4rest")).hasMessageContaining("Save the sheet");
  }

  @Test
  void blankLinesAboveTheHeaderDoNotHideItsSeparator() {
    assertThat(Reading.of(CSV, "\n;\nname;rate\nelm;1\n").items()).containsExactly(ELM);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Trees\n\nname,rate\nelm,1\n", "Trees,\n,\nname,rate\nelm,1\n"})
  void aTitleThatNoPlaceholderExposesIsNamedWithTheOptionThatSkipsIt(String table) {
    assertThatThrownBy(() -> Reading.of(CSV, table)).hasMessageEndingWith("add --skip-rows 2.");
    Cleaning skipping = new Cleaning(true, true, 2, false, null, new InputNotices());
    assertThat(Reading.of(CSV.with(skipping), table))
        .isEqualTo(new Reading(List.of(ELM), List.of()));
  }

  @Test
  void aTitleThatMakesASingleColumnIsWarnedAbout() {
    assertThat(Reading.of(CSV, "Trees\nname;rate\nelm;1\n").notices())
        .singleElement()
        .asString()
        .contains("--skip-rows 1");
  }

  @Test
  void linesAreStillCountedFromTheTopOfTheFile() {
    assertThatThrownBy(() -> Reading.of(using("name"), "sep=,\r\nT\r\n\r\nname,rate\r\nelm,1\r\nx"))
        .hasMessageStartingWith("Line 6 of in has another number of columns");
  }

  @Test
  void aValueThatEqualsTheBracesOfAProgramIsNotTakenForTheHeader() {
    assertThat(Reading.of(using("next"), "step,rank\nfirst,1\nnext,2\nlast,3\n").items())
        .hasSize(3);
    assertThat(Reading.of(using("step", "next"), "step,to\na,b\nstep,next\n").items()).hasSize(2);
  }

  @Test
  void aHeaderMayHaveALineBreakInQuotes() {
    assertThat(Reading.of(using("rate"), "\"tree\nname\",rate\nelm,1\n").items())
        .containsExactly("{\"tree\\nname\":\"elm\",\"rate\":\"1\"}");
  }

  @Test
  void spacesThatMayBeMeantStayWithAWarningAndQuotedOnesWithout() {
    Reading reading = Reading.of(CSV, "a,b\n\" x \",y\nx, y\n");
    assertThat(reading.items())
        .containsExactly("{\"a\":\" x \",\"b\":\"y\"}", "{\"a\":\"x\",\"b\":\" y\"}");
    assertThat(reading.notices())
        .singleElement()
        .asString()
        .contains("line 3", "column 2", "--trim");
    Cleaning trimming = new Cleaning(true, true, 0, false, Trim.BOTH, new InputNotices());
    assertThat(Reading.of(CSV.with(trimming), "name,rate\n elm , \"1\"\n").items())
        .containsExactly(ELM);
  }

  @Test
  void aRowWithASpaceAfterEachOfSeveralSeparatorsIsTrimmed() {
    assertThat(Reading.of(CSV, "a,b,c\n1, 2, 3\n").items())
        .containsExactly("{\"a\":\"1\",\"b\":\"2\",\"c\":\"3\"}");
  }

  @Test
  void aValueUnderAColumnWithoutANameIsNeverDropped() {
    assertThatThrownBy(() -> Reading.of(CSV, "a,b,\n1,2,\n3,4,5\n"))
        .hasMessage("Line 3 of in has another number of columns than the header: 3, not 2.");
  }

  @Test
  void aLastRowOfTotalsIsWarnedAbout() {
    assertThat(Reading.of(CSV, "name,rate\nelm,1\nTotal,1\n").notices())
        .singleElement()
        .asString()
        .startsWith("line 3 of in looks like a row of totals");
  }

  @ParameterizedTest
  @ValueSource(strings = {",-", "-,[kg]", "(s),(m/s)"})
  void aRowOfUnitsIsWarnedAbout(String units) {
    Reading reading = Reading.of(CSV, "name,rate\n" + units + "\nelm,1\n");
    assertThat(reading.items()).hasSize(2);
    assertThat(reading.notices())
        .singleElement()
        .asString()
        .startsWith("line 2 of in looks like a row of units");
  }

  @Test
  void severalNotesAboveTheHeaderAreRefusedWithTheNumberOfLinesToSkip() {
    assertThatThrownBy(() -> Reading.of(CSV, "Site: north\nDate: today\nname,rate\nelm,1\n"))
        .hasMessageEndingWith("If this line is the header, add --skip-rows 2.");
  }

  @Test
  void aCodeFenceAboveTheHeaderIsNamed() {
    assertThatThrownBy(() -> Reading.of(CSV, "```csv\nname,rate\nelm,1\n```\n"))
        .hasMessageEndingWith("Line 1 is a Markdown code fence: remove it.");
  }

  @Test
  void withoutCleaningSpacesStay() {
    ItemCut raw = CSV.with(Cleaning.of(InputRule.RAW, new InputNotices()));
    assertThat(Reading.of(raw, "a, b\n1, 2\n , \n").items())
        .containsExactly("{\"a\":\"1\",\"b\":\" 2\"}", "{\"a\":\" \",\"b\":\" \"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"name,rate\nelm,1\n", "name, rate\nelm, 1\n", "Trees\r\nname,rate\r\nelm,1\r\n"})
  void aSlowPipeYieldsARowAsSoonAsItEnds(String arrived) {
    assertThat(Reading.firstOfSlowPipe(using("name"), arrived.getBytes(UTF_8))).isEqualTo(ELM);
  }

  /** Comparing each name with all others would take minutes. */
  @Test
  @Timeout(60)
  @Tag("slow")
  void aVeryWideTableIsReadInLinearTime() {
    int width = 300_000;
    String row = IntStream.range(0, width).mapToObj(i -> "c" + i).collect(Collectors.joining(","));
    byte[] table = (row + "\n" + row + "\n").getBytes(UTF_8);
    assertThat(Inputs.drain(using("c7").read(new ByteArrayInputStream(table), "in", first -> {})))
        .singleElement()
        .satisfies(item -> assertThat(Columns.of(item).values().size()).isEqualTo(width));
  }

  private static ItemCut using(String... names) {
    return CSV.with(new TableRule(null, false, Set.of(names), false));
  }
}
