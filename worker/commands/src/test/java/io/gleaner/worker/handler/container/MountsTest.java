package io.gleaner.worker.handler.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.command.CommandReading;
import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MountsTest {
  private Path root = Path.of("");
  private Mounts mounts = new Mounts(root, new TopLinks());

  @BeforeEach
  void createFolders(@TempDir Path folder) throws IOException {
    root = folder.toRealPath();
    for (String name : List.of("work", "a/x,y:z", "b")) {
      Files.createDirectories(root.resolve(name));
    }
    mounts = new Mounts(root.resolve("work"), new TopLinks());
    mounts.add(root.resolve("work"));
  }

  @Test
  void everyStepOfAChainOfLinksIsMounted() throws IOException {
    Files.createSymbolicLink(root.resolve("work/link"), Path.of("../a/link"));
    Files.createSymbolicLink(root.resolve("a/link"), root.resolve("b"));
    mounts.addMentioned(Bytes.utf8("--in=link/file"));

    assertMounted("a/link", "b", "work");
  }

  @Test
  void theLinksInADeclaredFolderAreFollowedEvenInACircle() throws IOException {
    Files.createSymbolicLink(root.resolve("a/circle"), Path.of("circle"));
    Files.createSymbolicLink(root.resolve("a/link"), root.resolve("b/file"));
    mounts.addInput(Bytes.utf8("../a"));

    assertMounted("a", "b", "work");
  }

  @Test
  void aFolderThatTheCommandMayCreateIsOnTheHost() {
    mounts.addMentioned(Bytes.utf8("mkdir -p ../b/new/folder/1"));

    assertMounted("b", "work");
  }

  @Test
  void thePathsInAScriptCountButNotThoseInItsCommentsOrInData() throws IOException {
    Files.writeString(
        root.resolve("work/job"),
        "#!/bin/sh\n# Reads ../a/old\nout=%s/b/new; mkdir -p $out\n".formatted(root));
    Files.writeString(root.resolve("work/list.txt"), "../a/file");
    addCommand("./job list.txt", "item");

    assertMounted("b", "work");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cd sub && ./job",
        "cd {} && ./job",
        "sh {}/job",
        "echo sub/job | xargs sh",
        "./outer",
        "cd sub && cat ../../b/{}.txt",
        "python3 -c 'open(\"../b/{}\")'",
        "d=a; true || d=b; cat ../b/$d/file"
      })
  void aPathIsMountedHoweverTheCommandGetsThere(String line) throws IOException {
    Files.createDirectories(root.resolve("work/sub"));
    Files.createDirectories(root.resolve("b/a"));
    Files.writeString(root.resolve("work/sub/job"), "#!/bin/sh\ncat %s/b/ref\n".formatted(root));
    Files.writeString(root.resolve("work/outer"), "#!/bin/sh\n\"$(dirname \"$0\")\"/sub/job\n");
    addCommand(line, "sub");

    assertThat(mounts.covers(root.resolve("b"))).isTrue();
  }

  private void addCommand(String line, String item) {
    HandlerSettings settings = HandlerSettings.DEFAULT.with(JobSettings.SHELL, true);
    Path work = root.resolve("work");
    CommandReading reading = CommandReading.of(settings, List.of(Bytes.utf8(line)), Map.of(), work);
    CommandPaths paths = new CommandPaths(settings, reading, work);
    paths.addCommon(mounts);
    paths.addOfItem(new ReplacementValues(Bytes.utf8(item), 0, 1), mounts);
  }

  @Test
  void theImageKeepsItsSystem() {
    mounts.addMentioned(
        Bytes.utf8("/usr/bin/env / /etc/passwd >/dev/null /no/such/file /tmp/a.$$"));
    mounts.add(Path.of("/dev"));

    assertMounted("work");
  }

  @Test
  void anIncidentalPathBringsNeitherTmpNorTheParentOfAMissingFolder() throws IOException {
    Files.createSymbolicLink(root.resolve("work/latest"), Path.of("/tmp/gone/run"));
    Files.createSymbolicLink(root.resolve("work/lock"), Path.of("/tmp/gone.lock"));

    mounts.addLinksIn(root.resolve("work"));
    Stream.of(
            "/tmp",
            "/tmp/work.txt",
            root + "/model/weights",
            root + "/a/part.txt",
            "/srv/only-in-image")
        .map(Bytes::utf8)
        .forEach(mounts::addIncidental);
    mounts.addArgumentOfCall(Bytes.utf8("/srv/only-in-image/models"));

    assertMounted("work");
  }

  @Test
  void aNameCannotAddOptionsToAMount() {
    mounts.add(root.resolve("a/x,y:z"));

    assertMounted("a", "work");
  }

  @Test
  void theLinksAtTheTopOfANamedFolderAreFollowedButNotIntoTheSystem() throws IOException {
    Files.createSymbolicLink(root.resolve("a/data"), root.resolve("b"));
    Files.createSymbolicLink(root.resolve("a/tools"), Path.of("/usr/share/doc"));
    mounts.addMentioned(Bytes.utf8("../a"));

    assertMounted("a", "b", "work");
  }

  @Test
  void aFewItemsInOneFolderBringTheFolderForAllThatFollow() throws IOException {
    ItemFolders folders = new ItemFolders();
    List<Path> samples = new ArrayList<>();
    for (int number = 0; number < 4; number++) {
      samples.add(Files.createDirectories(root.resolve("b/s" + number + "/raw")));
    }

    assertThat(folders.with(samples.subList(0, 2))).isEqualTo(samples.subList(0, 2));
    assertThat(folders.with(samples.subList(2, 3))).isEqualTo(samples.subList(0, 3));
    assertThat(folders.with(samples.subList(3, 4))).containsExactly(root.resolve("b"));
    assertThat(folders.with(List.of(root.resolve("a"))))
        .containsExactly(root.resolve("a"), root.resolve("b"));
  }

  private void assertMounted(String... names) {
    assertThat(mounts.paths()).isEqualTo(Stream.of(names).map(root::resolve).toList());
  }
}
