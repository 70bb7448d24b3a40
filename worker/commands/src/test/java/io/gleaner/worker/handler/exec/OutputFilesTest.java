package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.settings.OutputSettings;
import io.gleaner.transfer.FileArchive;
import io.gleaner.worker.handler.output.Outputs;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that write a file, each in a place of its own. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutputFilesTest {
  @TempDir private Path folder;

  @Test
  void theFileWaitsBesideItsNameWithWhatTheCommandHasWritten() throws Exception {
    AttemptOutcome done = run("x/a.png", null, "sh", "-c", "echo {} >\"$GLEANER_OUTPUT\"; echo $0");
    Path waiting = folder.resolve("x/.gleaner.a job.4/uid.99/a.jpg");
    assertThat(done.kind()).as("%s", done).isEqualTo(Kind.DONE);
    assertThat(waiting).hasContent(folder + "/x/a.png");
    assertThat(done.file()).isEqualTo(OutputFile.at(RawPath.name(waiting)));

    AttemptOutcome named = run("x/a.png", null, "cp", "/dev/null", "{output}");
    assertThat(named.kind()).as("the item is added: {output} is none").isEqualTo(Kind.FAILED);
    assertThat(run("x/a.png", null, "sh", "-c", "cp /dev/null \"$1\"", "", "{output}", "{}").kind())
        .isEqualTo(Kind.DONE);
    assertThat(waiting).isEmptyFile();
  }

  @Test
  void theFirstAndTheLastFailedAttemptThatWroteAnythingAreKept() throws Exception {
    run("a.png", null, "false");
    assertThat(folder).isEmptyDirectory();

    for (String text : List.of("one", "two", "three")) {
      run("a.png", null, "sh", "-c", "echo $0 >\"$GLEANER_OUTPUT.log\"; exit 3", text);
    }
    run("a.png", null, "false");

    assertThat(folder.toFile().list()).containsOnly(".gleaner-failed.a job");
    assertThat(folder.resolve(".gleaner-failed.a job/a.jpg/first/a.jpg.log")).hasContent("one");
    assertThat(folder.resolve(".gleaner-failed.a job/a.jpg/last/a.jpg.log")).hasContent("three");
  }

  @Test
  void anItemWhoseInputIsGoneNeverReplacesItsOutput() throws Exception {
    assertThat(run("a.png", "{}", "false").kind()).isEqualTo(Kind.FAILED);
    Files.setLastModifiedTime(Files.createFile(folder.resolve("a.jpg")), FileTime.fromMillis(0));
    assertThat(run("a.png", "{}", "false").kind()).isEqualTo(Kind.DONE);

    Files.createFile(folder.resolve("a.newer"));
    OutputSettings two =
        new OutputSettings("{.}.jpg", List.of("{}", "{.}.newer"), false, false, false);
    assertThat(run(two, folder + "/a.png", "true").error()).endsWith("a.png is gone");
  }

  @Test
  void anInputFolderIsAsNewAsItsNewestEntryThatIsNeitherHiddenNorTheOutput() throws Exception {
    Path input = Files.createFile(Files.createDirectory(folder.resolve("deep")).resolve("input"));
    Files.createFile(Files.createDirectory(folder.resolve(".hidden")).resolve("new"));
    Files.createFile(folder.resolve("a.jpg.log"));
    for (Path old :
        List.of(input, folder.resolve("deep"), Files.createFile(folder.resolve("a.jpg")))) {
      Files.setLastModifiedTime(old, FileTime.fromMillis(1_000));
    }
    assertThat(run("a.png", "{//}", "false").kind()).isEqualTo(Kind.DONE);

    Files.writeString(input, "edited");
    assertThat(run("a.png", "{//}", "false").kind()).isEqualTo(Kind.FAILED);
  }

  @Test
  void withoutTheFileTheAttemptHasFailed() throws Exception {
    AttemptOutcome none = run("a.png", null, "true");
    assertThat(none.kind()).isEqualTo(Kind.FAILED);
    assertThat(none.exitCode()).isEqualTo(1);
    assertThat(none.error()).isEqualTo(OutputFiles.MISSING.formatted(0));
    AttemptOutcome others =
        run("a.png", null, "sh", "-c", "cd \"${GLEANER_OUTPUT%/*}\"; touch a-0.jpg a-1.jpg");
    assertThat(others.error()).endsWith("; instead there is a-0.jpg, a-1.jpg");
    assertThat(folder.resolve(".gleaner-failed.a job/a.jpg/first/a-0.jpg")).exists();
  }

  @Test
  void aNameThatCannotBeIsNotTriedAgain() throws Exception {
    Files.createDirectories(folder.resolve("a.jpg/precious"));
    AttemptOutcome outcome = run("a.png", null, "true");
    assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(outcome.error()).contains("a.jpg', is a folder that already has content");
    Files.createFile(folder.resolve("file"));
    assertThat(run("file/a.png", null, "true").error()).contains("a.jpg', cannot be written: ");
  }

  @Test
  void anItemWhoseFileIsNotOlderIsDoneWithoutItsCommand() throws Exception {
    Path source = Files.createFile(folder.resolve("a.png"));
    assertThat(run("a.png", "{}", "touch", "{output}", "{}").exitCode()).isZero();
    Path target = Files.createFile(folder.resolve("a.jpg"));
    FileTime now = Files.getLastModifiedTime(target);
    Files.setLastModifiedTime(source, now);
    AttemptOutcome upToDate = run("a.png", "{}", "false");
    assertThat(upToDate.kind()).isEqualTo(Kind.DONE);
    assertThat(upToDate.file()).isEqualTo(OutputFile.at(RawPath.name(target)));
    Files.setLastModifiedTime(source, FileTime.fromMillis(now.toMillis() + 2_000));
    assertThat(run("a.png", "{}", "false").kind()).isEqualTo(Kind.FAILED);
  }

  @Test
  void aFileThatIsSentGoesWithTheResultUpToItsLimit() throws Exception {
    OutputSettings sent = new OutputSettings("out/{}", List.of(), false, true, false);
    AttemptOutcome done = run(sent, "a.txt", "sh", "-c", "printf 12345 >\"$1\"", "", "{output}");
    assertThat(done.file()).isEqualTo(new OutputFile(Bytes.utf8("out/a.txt"), Bytes.utf8("12345")));
    AttemptOutcome large =
        run(sent, "a.txt", "sh", "-c", "echo 12345 | tee \"$1\"", "", "{output}");
    assertThat(large.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(large.error()).contains("total 12 bytes, which exceeds --max-result (10 bytes)");
    for (String outside : List.of("../a", "x/../../a")) {
      assertThat(run(sent, outside, "true").error()).contains("is not below the folder");
    }
  }

  @Test
  void aFolderIsAsOldAsItsOldestFile() throws Exception {
    Path source = Files.createFile(folder.resolve("a.png"));
    Path target = Files.createDirectory(folder.resolve("a.jpg"));
    Files.setLastModifiedTime(Files.createFile(target.resolve("unpacked")), FileTime.fromMillis(0));
    assertThat(run("a.png", "{}", "false").kind()).isEqualTo(Kind.DONE);

    long later = Files.getLastModifiedTime(target).toMillis() + 60_000;
    Files.setLastModifiedTime(source, FileTime.fromMillis(later));
    Files.setLastModifiedTime(target, FileTime.fromMillis(later + 60_000));
    assertThat(run("a.png", "{}", "false").kind()).isEqualTo(Kind.FAILED);
  }

  @Test
  void theOutputMayBeAFolder() throws Exception {
    Files.createDirectory(folder.resolve("a.jpg"));
    AttemptOutcome done = run("a.png", null, "sh", "-c", "mkdir -p \"$GLEANER_OUTPUT/x\"");
    assertThat(RawPath.of(done.file().name())).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ln -sr $in $out|a.jpg|a.png",
        "ln -s a.png $out|a.jpg|a.png",
        "ln -s $in $out|a.jpg|FOLDER/a.png",
        "touch $out; ln -s $out $out.too|a.jpg.too|FOLDER/a.jpg",
        "touch $out; ln -sr $out $out.too|a.jpg.too|a.jpg",
        "mkdir $out; ln -sr $in $out/in|a.jpg/in|../a.png",
      })
  void aLinkLeadsToTheSameFileFromItsFinalPlace(String script, String link, String expected)
      throws Exception {
    folder = folder.toRealPath();
    Files.createFile(folder.resolve("a.png"));
    String named = "in=\"$0\" out=\"$GLEANER_OUTPUT\"; IFS=; " + script;
    AttemptOutcome done = run("a.png", null, "sh", "-c", named, "{}");
    assertThat(done.kind()).as("%s", done).isEqualTo(Kind.DONE);
    assertThat(Files.readSymbolicLink(RawPath.of(done.file().name()).resolveSibling(link)))
        .hasToString(expected.replace("FOLDER", folder.toString()));
  }

  @Test
  void anOutputThatIsSentIsWrittenInAPrivateFolderWhichIsThenRemoved() throws Exception {
    OutputSettings sent = new OutputSettings("{}", List.of(), false, true, false);
    String script =
        "touch \"$GLEANER_OUTPUT\"; cd \"${GLEANER_OUTPUT%/*}/../..\"; { ls -ld . | cut -c1-10; pwd; } >\"$0\"";

    assertThat(run(sent, "a", "sh", "-c", script, folder + "/seen").kind()).isEqualTo(Kind.DONE);

    List<String> seen = Files.readAllLines(folder.resolve("seen"));
    assertThat(seen.get(0)).isEqualTo("drwx------");
    assertThat(Path.of(seen.get(1))).doesNotExist();
  }

  @Test
  void anInputInTheOutputsPlaceIsNotedForTheCollector() throws Exception {
    folder = folder.toRealPath();
    Path input = Files.createFile(folder.resolve("a.jpg"));

    AttemptOutcome done = run("a.jpg", null, "sh", "-c", "touch \"$GLEANER_OUTPUT\"");

    assertThat(new PrivateFile(RawPath.of(done.file().name())).notedInputs())
        .containsExactly(input);
  }

  @Test
  void anOutputFolderThatHoldsTheInputFailsTheItemBeforeItStarts() throws Exception {
    Path input =
        Files.createFile(Files.createDirectory(folder.toRealPath().resolve("raw")).resolve("a"));

    AttemptOutcome outcome =
        run(new OutputSettings("{//}", List.of(), false, false, true), input.toString(), "rm");

    assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(outcome.error()).contains("holds its input " + input);
    assertThat(input).exists();
  }

  @Test
  void aLinkToTheOutputsOwnNameFailsItsItem() throws Exception {
    Files.createFile(folder.resolve("a.jpg"));

    AttemptOutcome outcome = run("a.jpg", null, "ln", "-s", "{}", "{output}");

    assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(outcome.error()).contains("the output's own name");
  }

  @Test
  void aLinkThatLeadsNowhereFailsItsItem() throws Exception {
    String[] link = {"sh", "-c", "ln -s nothing \"$GLEANER_OUTPUT\""};
    assertThat(run("a.png", null, link).error()).contains("a symbolic link to nothing");
    assertThat(run(new OutputSettings("out/{}", List.of(), false, true, false), "a", link).error())
        .contains("symbolic link a, which leads nowhere");
  }

  @Test
  void filesBesideAnOutputThatIsSentTravelInAnArchive() throws Exception {
    OutputSettings sent = new OutputSettings("out/{}", List.of(), false, true, false);
    String script = "o=$GLEANER_OUTPUT; echo 1 >\"$o\"; chmod 700 \"$o\"; ln -s a \"$o.bai\"";
    try (Commands commands = Commands.writing(files(sent, 1_000), "sh", "-c", script)) {
      OutputFile file = commands.run("a").file();
      assertThat(file.name()).isEqualTo(OutputFile.archiveName(Bytes.utf8("out/a")));
      FileArchive.unpack(new ByteArrayInputStream(file.content().array()), folder);
    }
    assertThat(folder.resolve("a")).hasContent("1").isExecutable();
    assertThat(folder.resolve("a.bai")).hasContent("1");
  }

  private AttemptOutcome run(String item, @Nullable String whenNewer, String... words)
      throws Exception {
    return run(
        new OutputSettings("{.}.jpg", Stream.ofNullable(whenNewer).toList(), false, false, false),
        folder + "/" + item,
        words);
  }

  /** Returns the outputs of a Job in which each item is its own input. */
  private static OutputFiles files(OutputSettings settings, int maxResult) {
    OutputFiles files =
        new OutputFiles(
            settings, item -> List.of(RawPath.of(item.body())), Outputs.inline(maxResult));
    files.joined("uid");
    return files;
  }

  private static AttemptOutcome run(OutputSettings settings, String item, String... words)
      throws Exception {
    try (Commands commands = Commands.writing(files(settings, 10), words)) {
      return commands.run(item);
    }
  }
}
