package io.gleaner.coordinator.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class SpoolTest {
  @TempDir private Path folder;

  @Test
  void aCompleteSpoolNeedsNoInput() {
    List<Bytes> items = Inputs.texts("a", "", "b\nc", "a");
    try (Spool spool = open()) {
      assertThat(spool.complete()).isFalse();
      assertThat(spool.total()).isEmpty();
      assertThat(Inputs.drain(spool.record(Inputs.of(items)).items())).isEqualTo(items);
      assertThat(spool.total()).isEqualTo(OptionalLong.of(4));
    }
    try (Spool spool = open()) {
      assertThat(spool.complete()).isTrue();
      assertThat(Inputs.drain(spool.items())).isEqualTo(items);
      assertThat(Inputs.drain(spool.items())).as("again").isEqualTo(items);
    }
  }

  @Test
  void anEndThatIsNoneCompletesNothingAndWhatCameLastIsNoItem() {
    byte[] cut = "one\ntwo\nthr".getBytes(StandardCharsets.UTF_8);
    try (Spool spool = open()) {
      ItemCursor killed =
          new ItemCut(ItemFormat.LINES, 100)
              .read(
                  ItemCut.checked(
                      new ByteArrayInputStream(cut),
                      bytes -> {
                        throw new StoppedException();
                      }),
                  "a pipe",
                  first -> {});
      assertThatThrownBy(() -> Inputs.drain(spool.record(killed).items()))
          .isInstanceOf(StoppedException.class);
    }
    try (Spool spool = open()) {
      assertThat(spool.complete()).isFalse();
      List<Bytes> items = Inputs.texts("one", "two", "three");
      assertThat(Inputs.drain(spool.record(Inputs.of(items)).items())).isEqualTo(items);
      assertThat(spool.complete()).isTrue();
    }
  }

  /** Whoever is interrupted before he has opened it must say whether the input is needed again. */
  @Test
  void theEndIsSeenWithoutReadingAll() {
    List<Bytes> items = Inputs.texts("a", "b", "c");
    assertThat(Spool.hasEnd(file())).as("no file").isFalse();
    interruptAfter(0, items);
    assertThat(Spool.hasEnd(file())).as("no items").isFalse();
    interruptAfter(2, items);
    assertThat(Spool.hasEnd(file())).as("two of three").isFalse();
    try (Spool spool = open()) {
      Inputs.drain(spool.record(Inputs.of(items)).items());
    }
    assertThat(Spool.hasEnd(file())).as("all").isTrue();
  }

  @Test
  void anotherCursorSeesTheItemsThatAreStillBuffered() {
    try (Spool spool = open().record(Inputs.of(Inputs.texts("a", "b", "c")))) {
      ItemCursor first = spool.bufferedItems();
      ItemCursor second = spool.items();

      assertThat(first.next()).isNotNull().isEqualTo(second.next());
      assertThat(first.next()).isNotNull().isEqualTo(second.next());
    }
  }

  @Test
  void anEmptyInputMakesACompleteSpoolOfNoItems() {
    try (Spool spool = open()) {
      assertThat(spool.record(Inputs.of(List.of())).items().next()).isNull();
    }
    assertThat(Spool.hasEnd(file())).isTrue();
    try (Spool spool = open()) {
      assertThat(spool.total()).isEqualTo(OptionalLong.of(0));
    }
  }

  /** As {@code </dev/null} gives it, to save reading it all again. */
  @Test
  void anEmptyInputLeavesACompleteSpoolAsItIs() {
    List<Bytes> items = Inputs.texts("a", "b");
    try (Spool spool = open()) {
      Inputs.drain(spool.record(Inputs.of(items)).items());
    }
    try (Spool spool = open()) {
      assertThat(Inputs.drain(spool.record(Inputs.of(List.of())).items())).isEqualTo(items);
      assertThat(Inputs.drain(spool.items())).as("again").isEqualTo(items);
    }
  }

  @Test
  void recordedItemsCanBeReadWhileMoreAreRecorded() {
    try (Spool spool = open()) {
      ItemCursor recording = spool.record(Inputs.of(Inputs.texts("a", "b", "c"))).items();
      recording.next();
      recording.next();
      ItemCursor early = spool.items();
      recording.next();
      assertThat(Inputs.drain(early)).isEqualTo(Inputs.texts("a", "b", "c"));
      assertThat(Inputs.drain(spool.items())).isEqualTo(Inputs.texts("a", "b", "c"));
    }
  }

  @Test
  void itemsAreInTheFileBeforeTheyAreHandedOn() throws IOException {
    try (Spool spool = open()) {
      ItemCursor recording = spool.record(Inputs.of(Inputs.texts("needle", "b"))).items();
      recording.next();
      assertThat(Files.readString(file()))
          .contains(Base64.getEncoder().encodeToString("needle".getBytes(StandardCharsets.UTF_8)));
    }
  }

  @Test
  void anInterruptedRecordingGoesOnWhenTheInputRepeatsItsPrefix() {
    List<Bytes> items = Inputs.texts("a", "b", "c", "d");
    interruptAfter(2, items);
    try (Spool spool = open()) {
      assertThat(spool.complete()).isFalse();
      assertThat(spool.count()).isEqualTo(2);
      assertThat(Inputs.drain(spool.record(Inputs.of(items)).items())).isEqualTo(items);
      assertThat(Inputs.drain(spool.items())).isEqualTo(items);
      assertThat(spool.total()).isEqualTo(OptionalLong.of(4));
    }
  }

  @Test
  void anotherInputThanBeforeIsRefusedAndNothingOfItIsRecorded() {
    interruptAfter(2, Inputs.texts("a", "b", "c"));
    try (Spool spool = open()) {
      ItemCursor other = spool.record(Inputs.of(Inputs.texts("a", "X", "c"))).items();
      other.next();
      assertThatThrownBy(other::next)
          .isInstanceOfSatisfying(
              GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
          .hasMessageContaining("item 2 was \"b\", and now it is \"X\"")
          .hasMessageContaining("--job");
    }
    try (Spool spool = open()) {
      assertThat(Inputs.drain(spool.items())).isEqualTo(Inputs.texts("a", "b"));
    }
  }

  @Test
  void aShorterInputThanBeforeIsRefusedAndDoesNotCompleteTheSpool() {
    interruptAfter(2, Inputs.texts("a", "b", "c"));
    try (Spool spool = open()) {
      ItemCursor other = spool.record(Inputs.of(Inputs.texts("a"))).items();
      other.next();
      assertThatThrownBy(other::next).hasMessageContaining("ends after 1 items; there were 2");
      assertThat(spool.complete()).isFalse();
    }
  }

  @Test
  void aLongerInputThanACompleteSpoolIsRefused() {
    try (Spool spool = open()) {
      Inputs.drain(spool.record(Inputs.of(Inputs.texts("a"))).items());
      ItemCursor same = spool.record(Inputs.of(Inputs.texts("a"))).items();
      assertThat(Inputs.drain(same)).isEqualTo(Inputs.texts("a"));
      ItemCursor longer = spool.record(Inputs.of(Inputs.texts("a", "b"))).items();
      longer.next();
      assertThatThrownBy(longer::next).hasMessageContaining("more than the 1 items");
    }
  }

  @Test
  void aTailOfZerosAsAfterAPowerCutIsNotTakenForEmptyItems() throws IOException {
    List<Bytes> items = Inputs.texts("a", "b", "c");
    interruptAfter(2, items);
    byte[] content = Files.readAllBytes(file());
    Files.write(file(), Arrays.copyOf(content, content.length + 4096));
    try (Spool spool = open()) {
      assertThat(Inputs.drain(spool.items())).isEqualTo(Inputs.texts("a", "b"));
      assertThat(Inputs.drain(spool.record(Inputs.of(items)).items())).isEqualTo(items);
    }
    try (Spool spool = open()) {
      assertThat(spool.total()).isEqualTo(OptionalLong.of(3));
    }
  }

  @Test
  void aFileOfAnotherKindIsRefusedAndLeftAlone() throws IOException {
    Files.writeString(file(), "the person's own notes");
    assertThatThrownBy(this::open)
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("not written by this version of Gleaner");
    assertThat(Files.readString(file())).isEqualTo("the person's own notes");
  }

  @Test
  void aSpoolInUseIsRefused() {
    try (Spool spool = open()) {
      assertThatThrownBy(this::open)
          .isInstanceOfSatisfying(
              GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.TRANSIENT))
          .hasMessageContaining("in use");
    }
    open().close();
  }

  private void interruptAfter(int count, List<Bytes> items) {
    try (Spool spool = open()) {
      ItemCursor recording = spool.record(Inputs.of(items)).items();
      for (int i = 0; i < count; i++) {
        recording.next();
      }
    }
  }

  private Path file() {
    return folder.resolve("items.spool");
  }

  private Spool open() {
    return new Spool(file());
  }
}
