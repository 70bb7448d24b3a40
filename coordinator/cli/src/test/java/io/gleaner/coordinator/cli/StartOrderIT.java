package io.gleaner.coordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole runs with --longest-first and --largest-first. */
@Timeout(180)
class StartOrderIT {
  @TempDir private Path home;
  final ByteArrayOutputStream out = new ByteArrayOutputStream();
  final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void theLongestRowStartsFirstWhileNumbersAndOrderedOutputFollowTheInput() throws IOException {
    Path journal = home.resolve("journal");
    int code =
        gleaner(
            "name,time\na,5s\nb,1h\n",
            "run -p 1 --csv - --longest-first {time} --keep-order --shell",
            "echo {#}{name} | tee -a " + journal);
    assertThat(code).as("%s", err).isZero();
    assertThat(Files.readAllLines(journal)).containsExactly("2b", "1a");
    assertThat(out.toString(UTF_8)).isEqualTo("1a\n2b\n");
    assertThat(err.toString(UTF_8)).contains("sorting needs the whole list");
  }

  @Test
  void quickItemsAtTheFrontAreNotPrefetchedOutOfOrder() {
    assertThat(gleaner("", "run -p 1 --longest-first {} echo ::: 1 2 3 4 5 6")).isZero();
    assertThat(out.toString(UTF_8).lines()).containsExactly("6", "5", "4", "3", "2", "1");
  }

  @Test
  @Tag("queue-independent")
  void aDryRunShowsTheOrderOfStarts() {
    assertThat(
            gleaner(
                "{\"n\":1}\n{\"n\":7}\n{\"n\":3}\n",
                "run --dry-run --jsonl --longest-first {n} echo {#}"))
        .isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("echo 2\necho 3\necho 1\n");
  }

  @Test
  @Tag("queue-independent")
  void aMissingFileIsReportedBeforeAnythingRuns() throws IOException {
    Path file = Files.writeString(home.resolve("file"), "");
    assertThat(gleaner("", "run --largest-first {} echo :::", file.toString(), "missing"))
        .isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains("item 2", "size of missing: no such file");
    assertThat(out.size()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "run --longest-first size echo, needs a placeholder",
    "run --longest-first {} --largest-first {} echo, give one of them",
    "run --longest-first {} --chunk 8 echo, one by one",
    "fill --job a --longest-first {} --no-seal, leave one out"
  })
  @Tag("queue-independent")
  void contradictoryOptionsAreRefused(String line, String problem) {
    assertThat(gleaner("1\n", line)).isEqualTo(2);
    assertThat(err.toString(UTF_8)).contains(problem);
  }

  @Test
  void anotherOrderNeedsAnUpdate() {
    String job = "order-" + UUID.randomUUID();
    String run = "run -p 1 --job " + job;
    assertThat(gleaner("", run + " echo ::: 2")).isZero();
    assertThat(gleaner("", run + " --longest-first {} echo ::: 2")).isEqualTo(2);
    assertThat(err.toString(UTF_8))
        .contains(
            "was started in the order of its input, and cannot resume with --longest-first '{}'");
    assertThat(gleaner("", run + " --longest-first {} --update echo ::: 1 2 3")).isZero();
    assertThat(out.toString(UTF_8)).endsWith("3\n1\n");
    assertThat(gleaner("", "delete", job)).isZero();
  }

  /** Returns the variables that name the servers; none for the embedded ones. */
  Map<String, String> servers() {
    return Map.of();
  }

  int gleaner(String input, String line, String... more) {
    Map<String, String> env = new HashMap<>(servers());
    env.put("XDG_STATE_HOME", home.toString());
    env.put("PATH", String.valueOf(System.getenv("PATH")));
    return GleanerMain.run(
        Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(more)).toArray(String[]::new),
        new CliContext(
            env,
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            out,
            new PrintStream(err, true, UTF_8)));
  }
}
