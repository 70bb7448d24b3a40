package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.results.output.CopyReport;
import io.gleaner.coordinator.results.output.OutputRules;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.results.output.SetAside;
import io.gleaner.disk.PrivateFile;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a placement keeps of the files that it replaces, and what it removes. */
class OutputPlacementTest {
  @TempDir private Path folder;
  @TempDir private Path state;
  private boolean refresh = true;
  private List<Path> inputs = List.of();
  private boolean inPlace;
  private String item = "";
  private int attempts;
  private final List<String> notices = new ArrayList<>();
  private final CopyReport report = new CopyReport(Notices.to(notices::add));

  @Test
  void anUneditedFileIsReplacedWithoutACopy() throws IOException {
    place("a", Map.of("a", "1"));
    place("a", Map.of("a", "22"));

    assertThat(contents()).isEqualTo(Map.of("a", "22"));
  }

  @Test
  void everyEditIsKeptUnlessItEqualsTheNewOutput() throws IOException {
    place("a", Map.of("a", "1"));
    for (String edit : List.of("first edit", "second edit", "1")) {
      Files.setLastModifiedTime(
          Files.writeString(folder.resolve("a"), edit), FileTime.fromMillis(0));
      place("a", Map.of("a", "1"));
    }

    assertThat(contents())
        .isEqualTo(Map.of("a", "1", ".a.replaced", "first edit", ".a.replaced.1", "second edit"));
  }

  @Test
  void anInputIsKeptAtAndBesideTheOutput() throws IOException {
    refresh = false;
    inputs =
        List.of(
            Files.writeString(folder.resolve("a"), "raw").toRealPath(),
            Files.writeString(folder.resolve("b"), "index").toRealPath());

    place("a", Map.of("a", "1", "b", "2"));

    assertThat(contents())
        .isEqualTo(Map.of("a", "1", "b", "2", "a.replaced", "raw", "b.replaced", "index"));
  }

  @Test
  void aFileThatAFolderReplacesIsKept() throws IOException {
    refresh = false;
    Files.writeString(folder.resolve("a"), "raw");

    place("a", Map.of("a/x", "1"));

    assertThat(contents()).isEqualTo(Map.of("a/x", "1", "a.replaced", "raw"));
  }

  @Test
  void aRefreshKeepsOnlyTheLatestUneditedFolderAndEveryEditedOne() throws IOException {
    place("a", Map.of("a/x", "1"));
    Files.writeString(Files.createDirectory(folder.resolve("a/.git")).resolve("HEAD"), "mine");
    for (String text : List.of("22", "333", "4444", "4444")) {
      place("a", Map.of("a/x", text));
    }

    assertThat(contents())
        .isEqualTo(
            Map.of(
                "a/x",
                "4444",
                ".a.replaced/x",
                "1",
                ".a.replaced/.git/HEAD",
                "mine",
                ".a.replaced.1/x",
                "333"));
  }

  @Test
  void aCopyThatWasEditedStays() throws IOException {
    place("a", Map.of("a/x", "1"));
    place("a", Map.of("a/x", "22"));
    Files.writeString(folder.resolve(".a.replaced/notes"), "mine");

    place("a", Map.of("a/x", "333"));

    assertThat(contents())
        .containsEntry(".a.replaced/notes", "mine")
        .containsEntry(".a.replaced.1/x", "22");
  }

  @Test
  void filesThatAnItemNoLongerMakesGoUnlessTheyWereEditedOrAreShared() throws IOException {
    place("b", Map.of("b", "", "shared", "of b"));
    place(
        "a", Map.of("a", "", "a.1", "", "a.2", "", "pages/3", "", "edited", "", "shared", "of a"));
    Files.writeString(folder.resolve("edited"), "mine");

    place("a", Map.of("a", "", "a.1", ""));

    assertThat(folder.toFile().list())
        .containsExactlyInAnyOrder("a", "a.1", "b", "edited", "shared");
  }

  @Test
  void anEditedFileThatAnItemMakesAgainAfterAPauseIsKept() throws IOException {
    place("a", Map.of("a", "", "a.1", "1"));
    Files.writeString(folder.resolve("a.1"), "mine");
    place("a", Map.of("a", ""));
    place("a", Map.of("a", ""));

    place("a", Map.of("a", "", "a.1", "22"));

    assertThat(contents()).isEqualTo(Map.of("a", "", "a.1", "22", ".a.1.replaced", "mine"));
  }

  @Test
  void anEditIsNoticedThroughALinkToItsFolder() throws IOException {
    place("data/a", Map.of("a", "1"));
    Files.writeString(folder.resolve("data/a"), "mine");
    Files.createSymbolicLink(folder.resolve("alias"), Path.of("data"));

    place("alias/a", Map.of("a", "22"));

    assertThat(folder.resolve("data/.a.replaced")).hasContent("mine");
  }

  @Test
  void anEditBetweenACrashAndTheRepeatedPlacementIsKept() throws IOException {
    PrivateFile attempt = write("a", Map.of("a", "1"));
    run(attempt);
    Files.setLastModifiedTime(
        Files.move(folder.resolve("a"), attempt.path()), FileTime.fromMillis(0));
    Files.writeString(folder.resolve("a"), "mine");

    run(attempt);

    assertThat(contents()).isEqualTo(Map.of("a", "1", ".a.replaced", "mine"));
  }

  @Test
  void theLastLineWarnsOfAUsersFolderButNotOfTheJobsOwn() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("a")).resolve("notes"), "mine");
    place("a", Map.of("a/x", "1"));
    place("a", Map.of("a/x", "22"));

    report.finish();
    report.finish();

    assertThat(notices)
        .hasSize(2)
        .last()
        .asString()
        .startsWith(
            "2 replaced files or folders are kept, 5 bytes in all. 1 of them may be the only copy");
  }

  @Test
  void aPlacementThatIsRepeatedAfterACrashKeepsWhatItHasMoved() throws IOException {
    place("a", Map.of("a", "1", "a.1", ""));
    PrivateFile attempt = write("a", Map.of("a", "22", "a.1", "x"));
    run(attempt);
    Files.move(folder.resolve("a"), attempt.path());

    run(attempt);
    attempt.remove();

    assertThat(contents()).isEqualTo(Map.of("a", "22", "a.1", "x"));
  }

  @Test
  void theRecordDoesNotGrowAndSurvivesATornLine() throws IOException {
    for (int run = 0; run < 5; run++) {
      place("a b%", Map.of("a b%", "1"));
      Files.writeString(state.resolve("placed"), "\n12 torn", StandardOpenOption.APPEND);
    }
    Files.writeString(folder.resolve("a b%"), "edit");
    place("a b%", Map.of("a b%", "1"));

    assertThat(contents()).containsEntry(".a b%.replaced", "edit");
    assertThat(Files.readAllLines(state.resolve("placed")))
        .filteredOn(line -> !line.isEmpty())
        .hasSize(2);
  }

  @Test
  void anEditIsKeptAfterTheProjectHasMoved() throws IOException {
    place("a", Map.of("a", "1"));
    Files.writeString(folder.resolve("a"), "edit");
    folder = Files.move(folder, state.resolve("moved"));

    place("a", Map.of("a", "22"));

    assertThat(contents()).containsEntry(".a.replaced", "edit");
  }

  @Test
  void anotherItemWithTheSameOutputRemovesNothing() throws IOException {
    refresh = false;
    place("a", Map.of("a", "", "of-first", ""));
    item = "second";

    place("a", Map.of("a", "", "of-second", ""));

    assertThat(contents()).containsOnlyKeys("a", "of-first", "of-second");
  }

  @Test
  void aCopyThatWasMovedBackIsKeptForGood() throws IOException {
    place("a", Map.of("a/x", "1"));
    place("a", Map.of("a/x", "22"));
    Files.move(folder.resolve("a"), state.resolve("away"));
    Files.move(folder.resolve(".a.replaced"), folder.resolve("a"));

    place("a", Map.of("a/x", "333"));
    place("a", Map.of("a/x", "4444"));

    assertThat(contents()).containsEntry(".a.replaced/x", "1");
  }

  @Test
  void editingInPlaceKeepsNoCopy() throws IOException {
    inPlace = true;
    place("a", Map.of("a", "1"));
    Files.writeString(folder.resolve("a"), "edit");

    place("a", Map.of("a", "22"));

    assertThat(contents()).isEqualTo(Map.of("a", "22"));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aNamedPipeInAFolderIsNotOpened() throws Exception {
    for (int run = 0; run < 2; run++) {
      PrivateFile attempt = write("a", Map.of("a/x", "1"));
      assertThat(new ProcessBuilder("mkfifo", attempt.path() + "/pipe").start().waitFor()).isZero();
      run(attempt);
    }

    assertThat(folder.resolve(".a.replaced/pipe")).exists();
  }

  @Test
  void theLineForManyCopiesNamesAListOfExactlyThose() throws IOException {

    List<Path> copies = Stream.of("a", "b", "c", "d", "e").map(folder::resolve).toList();
    copies.forEach(
        copy -> report.add("item", new SetAside(copy, copy, SetAside.Reason.INPUT, true, false)));

    report.finish();

    assertThat(notices).hasSize(2).last().asString().contains("5 of them may be the only copy");
    Path list = Path.of(notices.get(1).replaceFirst(".*xargs -0 rm -r <", ""));
    assertThat(List.of(Files.readString(list).split("\0", 0))).map(Path::of).isEqualTo(copies);
    Files.delete(list);
  }

  /** Places an attempt's files as a new process would. */
  private void place(String output, Map<String, String> files) throws IOException {
    PrivateFile attempt = write(output, files);
    run(attempt);
    attempt.remove();
  }

  private PrivateFile write(String output, Map<String, String> files) throws IOException {
    PrivateFile attempt = PrivateFile.of(folder.resolve(output), "job", "uid", 0, ++attempts);
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = attempt.attemptFolder().resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, file.getValue());
    }
    return attempt;
  }

  private void run(PrivateFile attempt) throws IOException {
    OutputRules rules =
        new OutputRules(
            new PlacedFiles(state.resolve("placed"), () -> Optional.of(folder.toString())),
            refresh,
            ignored -> inputs,
            inPlace,
            null);
    OutputPlacement placement =
        new OutputPlacement(attempt, /* sent= */ false, rules, new WorkItem(0, Bytes.utf8(item)))
            .run();
    placement.setAside.forEach(kept -> report.add("item", kept));
  }

  /** Returns the text of every file, apart from the lists of copies. */
  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file :
          all.filter(Files::isRegularFile)
              .filter(it -> !it.toString().endsWith(".replaced.list"))
              .toList()) {
        contents.put(folder.relativize(file).toString(), Files.readString(file));
      }
    }
    return contents;
  }
}
