package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a Job shows of its earlier runs, and what they leave in its state folder. */
@Timeout(300)
class EarlierRunsIT {
  private static final int REFRESHES = 8;

  @TempDir private Path home;

  @Test
  void anUpdatedJobIsShownWithItsWholeList() throws IOException {
    align("--update", "gone", "a");
    align("--update", "a", "b");
    align("--update", "a", "b", "c");

    assertThat(gleaner("logs", "n").lines())
        .containsExactly(
            "[earlier item \"a\"] aligned a",
            "[earlier item \"b\"] aligned b",
            "[item 1 \"c\"] aligned c");
    assertThat(gleaner("logs", "n", "--item=1")).isEqualTo("aligned c\n");
    assertThat(gleaner("status", "n")).containsPattern("items +3\ndone +3 \\(2 kept");
    assertThat(gleaner("status", "n", "-o", "json")).contains("\"total\" : 1", "\"done\" : 1");
    JsonNode report = report();
    assertThat(report.path("total").asInt()).isEqualTo(3);
    assertThat(report.path("keptItems").findValuesAsText("name")).containsExactly("a", "b");
    assertThat(report.path("keptItems").findValues("index")).allMatch(index -> index.asInt() < 0);
  }

  @Test
  void aNewFolderOfResultsGetsTheStandardErrorOfEarlierItems() throws IOException {
    align("--update", "a");
    align("--update", "a", "b");

    gleaner("results", "n", "--results", home.resolve("out") + "/");

    assertThat(files(home.resolve("out")))
        .filteredOn(file -> file.getName().equals("stderr"))
        .extracting(file -> Files.readString(file.toPath()))
        .containsExactlyInAnyOrder("aligned a\n", "aligned b\n");
  }

  @Test
  void aRefreshedJobShowsKeptItemsAtTheirPositionsButNotInTheTimeline() throws IOException {
    align("--refresh", "a", "gone");
    align("--refresh", "b", "a");

    assertThat(gleaner("logs", "n").lines())
        .containsExactlyInAnyOrder("[item 1 \"b\"] aligned b", "[item 2 \"a\"] aligned a");
    assertThat(gleaner("status", "n")).containsPattern("items +2\ndone +2 \\(1 kept");
    JsonNode report = report();
    assertThat(report.path("keptItems").findValuesAsText("index")).containsExactly("1");
    assertThat(report.path("lanes").toString()).contains("\"b\"").doesNotContain("\"a\"");
    assertThat(report.at("/course/done")).hasToString("[1]");
    assertThat(report.at("/durations/count").asInt()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refreshesDoNotGrowTheStateFolder(boolean inputChanges) throws IOException {
    // The large result of this item passes through the embedded server's append-only file.
    Path large = Files.writeString(home.resolve("large"), "x".repeat(30_000));
    Path small = Files.writeString(home.resolve("small"), "x");
    String[] refresh = {
      "run",
      "--job=n",
      "-p1",
      "--refresh",
      "--when-newer={}",
      "cat",
      ":::",
      large.toString(),
      small.toString()
    };
    Path state = home.resolve("gleaner");
    gleaner(refresh);
    long bytes = bytes(state);
    int files = files(state).size();

    for (int i = 1; i <= REFRESHES; i++) {
      if (inputChanges) {
        Files.writeString(large, "x".repeat(30_000 - i));
      }
      gleaner(refresh);
    }

    // A little is added once, such as the server's previous log, or waits for the next compaction.
    assertThat(bytes(state)).isLessThan(inputChanges ? 2 * bytes : bytes);
    assertThat(files(state)).hasSizeLessThanOrEqualTo(files + 4);
  }

  private static long bytes(Path folder) throws IOException {
    return files(folder).stream().mapToLong(File::length).sum();
  }

  private static List<File> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.map(Path::toFile).filter(File::isFile).toList();
    }
  }

  private JsonNode report() throws IOException {
    Path file = home.resolve("report.html");
    gleaner("report", "n", "-o", file.toString());
    return new JsonMapper().readTree(Files.readString(file).split("id=\"data\">", 2)[1]);
  }

  private void align(String mode, String... items) {
    Stream<String> run = Stream.of("run", "--job=n", "-p1", mode, "echo aligned {} >&2", ":::");
    gleaner(Stream.concat(run, Stream.of(items)).toArray(String[]::new));
  }

  /** Runs a command that must succeed, and returns its standard output. */
  private String gleaner(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> env =
        Map.of("XDG_STATE_HOME", home.toString(), "PATH", String.valueOf(System.getenv("PATH")));
    CliContext context =
        new CliContext(env, InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8));
    assertThat(GleanerMain.run(words, context)).as(() -> err.toString(UTF_8)).isZero();
    return out.toString(UTF_8);
  }
}
