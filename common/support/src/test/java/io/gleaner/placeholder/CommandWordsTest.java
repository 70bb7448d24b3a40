package io.gleaner.placeholder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandWordsTest {
  private static final String ROW = "{\"file\":\"a b/c.d\",\"n\":\"5\"}";

  /** Every row is what GNU parallel 20221122 made of the item. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      emptyValue = "",
      value = {
        // item   | {.}     | {/}      | {//}   | {/.}
        "a/b.c    | a/b     | b.c      | a      | b",
        "a/b.c/   | a/b.c/  | ''       | a      | ''",
        "a.b/c    | a.b/c   | c        | a.b    | c",
        "a.b/     | a.b/    | ''       | .      | ''",
        "abc      | abc     | abc      | .      | abc",
        ".hidden  | ''      | .hidden  | .      | ''",
        "a/.hidden| a/      | .hidden  | a      | ''",
        "/.x      | /       | .x       | /      | ''",
        "/        | /       | ''       | /      | ''",
        "//       | //      | ''       | /      | ''",
        "///      | ///     | ''       | /      | ''",
        "''       | ''      | ''       | .      | ''",
        "a/       | a/      | ''       | .      | ''",
        "a///     | a///    | ''       | .      | ''",
        "a//b.c   | a//b    | b.c      | a      | b",
        "/a       | /a      | a        | /      | a",
        "//a      | //a     | a        | /      | a",
        "/a.b     | /a      | a.b      | /      | a",
        "a.       | a       | a.       | .      | a",
        "a..      | a.      | a..      | .      | a.",
        "a.b.c    | a.b     | a.b.c    | .      | a.b",
        "x.tar.gz | x.tar   | x.tar.gz | .      | x.tar",
        ".        | ''      | .        | .      | ''",
        "..       | .       | ..       | .      | .",
        "a/.      | a/      | .        | a      | ''",
        "./a.b    | ./a     | a.b      | .      | a",
        "a b.c d  | a b     | a b.c d  | .      | a b",
        "//a/b//c.d | //a/b//c | c.d   | //a/b  | c",
      })
  void partsAreThoseOfGnuParallel(
      String item, String withoutExtension, String name, String folder, String nameOnly) {
    assertThat(parts(Bytes.utf8(item)).stream().map(Bytes::text))
        .containsExactly(withoutExtension, name, folder, nameOnly);
  }

  @Test
  void bytesThatAreNoTextAreKept() {
    Bytes item = Bytes.wrap(new byte[] {(byte) 0xff, '/', (byte) 0xc3, '.', (byte) 0x80});
    assertThat(parts(item))
        .startsWith(
            Bytes.wrap(new byte[] {(byte) 0xff, '/', (byte) 0xc3}),
            Bytes.wrap(new byte[] {(byte) 0xc3, '.', (byte) 0x80}),
            Bytes.wrap(new byte[] {(byte) 0xff}));
  }

  @Test
  void aNewlineIsAByteLikeAnyOther() {
    Bytes item = Bytes.utf8("d/e\n/f.g");
    assertThat(parts(item).get(1).text()).isEqualTo("f.g");
    assertThat(parts(item).get(2).text()).isEqualTo("d/e\n");
  }

  /** GNU parallel does the same, with names by its option --header. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "{file}              | a b/c.d",
        "{file/.}-{n}        | c-5",
        "{2}{1/}{-1}         | 5c.d5",
        "{n}{#}              | 51",
        "x{}y{.}             | xa b/c.d 5ya b/c 5",
        "${n} $n {n,}        | ${n} $n {n,}",
        "{print}             | {print}",
        "{print $1}          | {print $1}",
        "{\"n\":{n}}         | {\"n\":5}",
        "^a{4}^              | a{4}",
      })
  void aWordMayNameColumns(String word, String expanded) {
    assertThat(expand(ROW, word).get(0)).isEqualTo(expanded);
  }

  @Test
  void allColumnsAreArgumentsOfTheirOwn() {
    assertThat(expand(ROW, "{}")).containsExactly("a b/c.d", "5");
    assertThat(expand(ROW, "{/.}", "-")).containsExactly("c", "5", "-");
    assertThat(expand(ROW, "-n", "${1}")).containsExactly("-n", "${1}", "a b/c.d", "5");
    assertThat(expand("[]", "{}")).isEmpty();
  }

  @Test
  void aNumberThatALastRowDoesNotHaveIsNothing() {
    assertThat(expand("[\"a\"]", "{1}", "{2}", "x{2}")).containsExactly("a", "x");
  }

  @Test
  void anItemThatIsNotJsonIsSaidToBeNoObject() {
    assertThatThrownBy(() -> expand("not json", "{id}"))
        .hasMessage("There is no column {id}. The item is not a JSON object.");
  }

  @Test
  void aColumnThatIsNotThereIsRefused() {
    assertThatThrownBy(() -> expand(ROW, "{nmae}"))
        .isInstanceOf(GleanerException.class)
        .hasMessage(
            "There is no column {nmae}. The items have file, n. To pass this text unchanged, put a"
                + " space inside its braces.");
    assertThatThrownBy(() -> expand(ROW, "{3}")).hasMessageStartingWith("There is no column {3}.");
    CommandWords words = CommandWords.of(List.of(Bytes.utf8("a{3}")), false, true);
    assertThatThrownBy(() -> words.check(Bytes.utf8("[\"a\",\"b\"]"), () -> true))
        .hasMessage("There is no column {3}. The items have {1} to {2}.");
  }

  @Test
  void withoutColumnsANumberIsRefusedUnlessItIsWithinAWord() {
    assertThatThrownBy(() -> CommandWords.of(List.of(Bytes.utf8("{1.}")), false, false))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("{1.}")
        .hasMessageContaining("--columns");
    assertThat(CommandWords.of(List.of(Bytes.utf8("a{1}")), false, false).addsItem()).isTrue();
  }

  private static List<String> expand(String item, String... words) {
    return CommandWords.of(Stream.of(words).map(Bytes::utf8).toList(), false, true)
        .expand(new ReplacementValues(Bytes.utf8(item), 0, 1))
        .stream()
        .map(Bytes::text)
        .toList();
  }

  private static List<Bytes> parts(Bytes item) {
    List<Bytes> words = Stream.of("{.}", "{/}", "{//}", "{/.}").map(Bytes::utf8).toList();
    return CommandWords.of(words, false, false).expand(new ReplacementValues(item, 0, 1));
  }
}
