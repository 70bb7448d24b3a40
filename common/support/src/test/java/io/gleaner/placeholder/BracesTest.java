package io.gleaner.placeholder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Braces that belong to a command's program are told from columns, and from misspelt columns. */
class BracesTest {
  private static final Bytes ROW = Bytes.utf8("{\"sample\":\"A\",\"file\":\"a.log\",\"n\":\"7\"}");
  private static final ReplacementValues VALUES = new ReplacementValues(ROW, 0, 1);

  @ParameterizedTest
  @ValueSource(strings = {"[0-9]{4}-[0-9]{2}", "\\d{2}", "\\W{1}", "[[:alpha:]]{3}", "\\pL{2}"})
  void aNumberAfterAClassIsACountBesideNamedColumns(String pattern) {
    CommandWords words = command("grep", pattern, "{file}");

    assertThat(expand(words)).containsExactly("grep", pattern, "a.log");
    assertThat(words.checkBraces(ROW, () -> true)).isEmpty();
    assertThat(words.columnsUsed(VALUES, List.of())).containsExactly(1);
    assertThat(words.hasCountInPlaceOfColumn(ROW)).isTrue();
  }

  @Test
  void aCountBeyondTheLastColumnWasNeverAColumn() {
    assertThat(command("grep", "[0-9]{4}", "{file}").hasCountInPlaceOfColumn(ROW)).isFalse();
  }

  @Test
  void aNumberStaysAColumnUnlessAllOthersAreNamed() {
    assertThat(expand(command("[a]{2}"))).containsExactly("[a]a.log");
    assertThat(expand(command("[a]{2}", "{}"))).startsWith("[a]a.log");
    assertThat(expand(command("[a]{2}", "{n}", "{1}"))).containsExactly("[a]a.log", "7", "A");
    assertThat(expand(command("[a]{2.}", "{n}"))).containsExactly("[a]a", "7");
    assertThat(command("[a]{2}", "{n}", "{-1}").hasCountInPlaceOfColumn(ROW)).isFalse();
  }

  @Test
  void pathsAndVariablesHaveNoCounts() {
    PathTemplate path = new PathTemplate("{n}[a]{1}", true);

    assertThat(path.expand(VALUES)).containsExactly(Bytes.utf8("7[a]A"));
    assertThat(path.readable(VALUES)).containsExactly(Bytes.utf8("7[a]A"));
    assertThat(command("[a]{2}", "{n}").columnsUsed(VALUES, List.of(Bytes.utf8("[a]{1}"))))
        .containsExactly(2, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(ab)", "a."})
  void aNumberAfterAGroupOrADotStaysAColumnWithANotice(String before) {
    CommandWords words = command("[0-9]{3}" + before + "{2}", "{n}");

    assertThat(expand(words)).containsExactly("[0-9]{3}" + before + "a.log", "7");
    assertThat(words.checkBraces(ROW, () -> true))
        .singleElement()
        .asString()
        .contains("{2}", "{2,2}", "{file}");
    assertThat(command(before + "{2}", "{1}").checkBraces(ROW, () -> true)).isEmpty();
    assertThat(command(before + "{9}", "{n}").checkBraces(ROW, () -> true)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seq {n} >{smaple}.txt",
        "seq {n} 2>> \"logs/{fiel/.}\"",
        "x=$(seq {n} >{smaple})",
        "nice sh -c 'seq {n} >{smaple}'",
        "bash|-c|seq {n} > {samples}",
        "cat <{smaple}.txt",
        "sort|-o|out/{smaple}.txt",
        "python3|run.py|--out={smaple}"
      })
  void aNearMissOutsideAProgramIsRefusedOnlyInANewJob(String line) {
    CommandWords words = command(line.split("\\|", -1));

    assertThatThrownBy(() -> words.checkBraces(ROW, () -> true))
        .hasMessageContaining("There is no column")
        .hasMessageContaining("Did you mean");
    assertThat(words.checkBraces(ROW, () -> false))
        .singleElement()
        .asString()
        .startsWith("no column matches");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "seq {n} >{other}.txt",
        "awk '{smaple}' {file}",
        "perl -e 'print $h{fiel}' {n}",
        "awk -v x='{other}' '{next}' {file}",
        "python3 run.py 'x{other}'",
        "jq --arg a 'x{other}' . {file}",
        "echo 'x{id}'; jq '.[] | {id}' {file}"
      })
  void otherUnknownNamesGetAWarning(String line) {
    assertThat(command(line.split("\\|(?! )", -1)).checkBraces(ROW, () -> true))
        .singleElement()
        .asString()
        .startsWith("no column matches")
        .doesNotContain("{next}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jq -r --arg a {n} '.[] | {id}' {file} >{sample}.json",
        "cat {file} | /usr/bin/gawk -F , '/x/{next} END{print x}'",
        "perl -lane '$seen{key}++' {file}",
        "python3|-c|print(f'{x} {total}')|{n}",
        "timeout 5 sh -c \"awk '/x/{next}' {file}\"",
        "curl|-w|%{http_code}|{file}",
        "seq {n} >${smaple}"
      })
  void theBracesOfAQuotedProgramGetNoWarning(String line) {
    assertThat(command(line.split("\\|(?! )", -1)).checkBraces(ROW, () -> true)).isEmpty();
  }

  private static CommandWords command(String... words) {
    return CommandWords.of(Stream.of(words).map(Bytes::utf8).toList(), true, true);
  }

  private static List<String> expand(CommandWords words) {
    return words.expand(VALUES).stream().map(Bytes::text).toList();
  }
}
