package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that output files are complete even if the run is killed. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OutputFilesE2E {
  private static final int ITEMS = 120;

  /** The command writes the item's number to its file when it starts, and again when it ends. */
  private static final String[] RUN = {
    "run",
    "--job=files",
    "-a",
    "items",
    "-p",
    "4",
    "--output=files/{}.txt",
    "--",
    "sh",
    "-c",
    "echo $1 >$2; sleep 0.05; echo $1 >>$2",
    "sh",
    "{}",
    "{output}"
  };

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void noKillLeavesHalfAFileAndTheSameCommandMakesAllOfThem() {
    try (Coordination here = new Coordination(folder, Map.of())) {
      here.write("items", String.join("\n", numbers()));
      for (int kills = 1; kills <= 3; kills++) {
        Process run = here.begin("killed.log", RUN);
        int atLeast = kills * ITEMS / 5;
        Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> files().size() >= atLeast);
        run.destroyForcibly();
        Awaitility.await().until(() -> !run.isAlive());
        assertWhole();
      }
      assertThat(here.gleaner(RUN)).contains("complete: 120 items done");
      assertWhole();
      assertThat(names()).containsExactlyInAnyOrderElementsOf(numbers("%d.txt"));
    }
  }

  private void assertWhole() {
    for (Path file : files()) {
      String number = file.getFileName().toString().replace(".txt", "\n");
      assertThat(file).hasContent(number + number);
    }
  }

  private static List<String> numbers() {
    return numbers("%d");
  }

  private static List<String> numbers(String format) {
    return IntStream.rangeClosed(1, ITEMS).mapToObj(format::formatted).toList();
  }

  private List<Path> files() {
    return list().stream().filter(file -> !file.getFileName().toString().startsWith(".")).toList();
  }

  private List<String> names() {
    return list().stream().map(file -> file.getFileName().toString()).toList();
  }

  private List<Path> list() {
    Path files = folder.resolve("files");
    if (!Files.exists(files)) {
      return List.of();
    }
    try (Stream<Path> inside = Files.list(files)) {
      return inside.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
