package io.gleaner.placeholder;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmptyCellsTest {
  private static final Bytes ROW =
      Bytes.utf8("{\"name\":\"a\",\"none\":\"\",\"dir\":\"d/\",\"url\":\"http://h/\"}");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data/{none}",
        "data/{2}",
        "data/{none/.}",
        "data/{name}/{none}",
        "data/{none}{none}",
        "data/{none}/",
        "{none}/*",
        "{dir}{none}",
        "--out=data/{none}",
        "rm -rf data/{none}; echo done",
        "rm -rf \"data/{none}\"/*",
        "rm -rf data/'{none}' && true",
        "shutil.rmtree('data/{none}', True)",
        "sed s/a/b/ f && rm -r data/{none}/"
      })
  void anEmptyCellMustNotEndAPath(String word) {
    assertThatThrownBy(() -> check(word)).hasMessageContaining("an empty cell", word);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{none}",
        "data/{name}",
        "data/{name}{none}",
        "data/{none}{name}",
        "data/{none}.txt",
        "data/{none}/file",
        "data/{none}/.",
        "data/{unknown}",
        "{url}{none}",
        "s/{name}/{none}/",
        "sed -i '2s/a\\/b/{none} c/g; /x/s/b/{none}/' f"
      })
  void anEmptyCellMayStandElsewhere(String word) {
    assertThatCode(() -> check(word)).doesNotThrowAnyException();
  }

  private static void check(String word) {
    List<Bytes> words = List.of(Bytes.utf8(word));
    new EmptyCells(CommandWords.of(words, false, true), words).check(ROW);
  }
}
