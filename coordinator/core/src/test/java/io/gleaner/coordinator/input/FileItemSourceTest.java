package io.gleaner.coordinator.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.config.SizeLimits;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class FileItemSourceTest {
  @TempDir private Path folder;

  @Test
  void itemsAreReadAgain() throws IOException {
    FileItemSource source = open(Files.writeString(folder.resolve("items"), "a\nb\nc"));
    assertThat(source.total()).isEmpty();
    assertThat(Inputs.drain(source.items())).isEqualTo(Inputs.texts("a", "b", "c"));
    assertThat(Inputs.drain(source.items())).isEqualTo(Inputs.texts("a", "b", "c"));
  }

  @Test
  void theTotalIsKnownBeforeAnythingIsTaken() throws IOException {
    FileItemSource source = open(Files.writeString(folder.resolve("items"), "a\nb\nc"));
    FileItemSource counting = source.countingAhead();
    Awaitility.await().until(() -> counting.total().isPresent());
    assertThat(counting.total()).isEqualTo(OptionalLong.of(3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"b\n", "a", ""})
  void noItemOfAChangedFileIsReturned(String newEnd) throws IOException {
    String start = "a\n".repeat(100_000);
    Path file = Files.writeString(folder.resolve("items"), start + "a\n");
    FileItemSource source = open(file);
    assertThat(Inputs.drain(source.items())).hasSize(100_001);

    Files.writeString(file, start + newEnd);

    try (ItemCursor again = source.items()) {
      ItemCursor checked = again.watchedBy(item -> assertThat(item.body().text()).isEqualTo("a"));
      assertThatThrownBy(() -> Inputs.drain(checked))
          .isInstanceOf(GleanerException.class)
          .hasMessageContaining(file + " has changed");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 65_535, 65_536, 65_537})
  void whatIsAppendedAfterTheFirstReadingIsIgnored(int bytes) throws IOException {
    Path file = Files.writeString(folder.resolve("items"), "a".repeat(bytes));
    FileItemSource source = open(file);
    var first = Inputs.drain(source.items());

    Files.writeString(file, "b\nc\n", StandardOpenOption.APPEND);

    assertThat(Inputs.drain(source.items())).hasSize(Integer.signum(bytes)).isEqualTo(first);
  }

  @Test
  void aMissingFileIsNamed() {
    Path missing = folder.resolve("missing");
    assertThat(FileItemSource.canReadAgain(missing)).isTrue();
    assertThatThrownBy(() -> open(missing))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessage("Cannot open " + missing + ": no such file or folder.");
  }

  @Test
  void aFolderIsRefused() {
    assertThat(FileItemSource.canReadAgain(folder)).isTrue();
    assertThatThrownBy(() -> open(folder))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("it is a folder");
  }

  @Test
  void standardInputAndPipesCannotBeReadAgain() throws Exception {
    assertThat(FileItemSource.canReadAgain(Path.of("/dev/stdin"))).isFalse();
    assertThat(FileItemSource.canReadAgain(Path.of("/proc/self/fd/0"))).isFalse();
    Path pipe = folder.resolve("pipe");
    int code = new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor();
    assertThat(code).isZero();
    assertThat(FileItemSource.canReadAgain(pipe)).isFalse();
  }

  private static FileItemSource open(Path file) {
    return FileItemSource.open(file, new ItemCut(ItemFormat.LINES, SizeLimits.DEFAULT));
  }
}
