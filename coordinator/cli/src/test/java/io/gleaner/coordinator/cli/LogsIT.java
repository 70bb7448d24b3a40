package io.gleaner.coordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(180)
class LogsIT {
  /** Item b fails at its first attempt. */
  static final String FLAKY =
      "echo out {} $GLEANER_ATTEMPT; echo err {} >&2; test {}$GLEANER_ATTEMPT != b1";

  @TempDir Path home;
  final String job = "logs-" + UUID.randomUUID().toString().substring(0, 8);

  @AfterEach
  void deleteJob() throws IOException {
    release();
    start("delete --force " + job).exit.join();
  }

  @Test
  void everyAttemptHasALogUntilTheJobIsDeleted() throws IOException {
    succeed("run -p 1 --job " + job, FLAKY, ":::", "a", "b");

    assertThat(succeed("logs " + job).out().lines())
        .contains(
            "[item 1 \"a\"] out a 1",
            "[item 1 \"a\"] err a",
            "[item 2 \"b\"] out b 1",
            "[item 2 \"b\" attempt 2] out b 2");
    assertThat(succeed("logs --failed " + job).out())
        .contains("out b 1", "err b", "exited with 1")
        .doesNotContain("out a", "out b 2");
    Command item = succeed("logs --item 2 " + job);
    assertThat(item.out()).containsSubsequence("out b 1\n", "out b 2\n").doesNotContain("[item");
    assertThat(item.err()).containsSubsequence("attempt 1 failed", "attempt 2 succeeded");
    assertThat(succeed("logs --item 2 --attempt 2 " + job).out().lines())
        .containsExactlyInAnyOrder("out b 2", "err b");
    assertThat(succeed("logs --tail 1 " + job).out()).hasLineCount(1);

    Command beyond = start("logs --item 3 " + job);
    assertThat(beyond.exit.join()).isEqualTo(2);
    assertThat(beyond.err()).contains("There is no item 3");

    succeed("delete " + job);
    assertThat(journals()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"--update, sample=S3 lane=L1", "--update --key id, id=7"})
  void aRowHasTheSameNameInEveryCommand(String options, String name) throws IOException {
    Path table =
        Files.writeString(
            home.resolve("t.csv"), "sample,lane,fastq,id\nS3,L1,fq/S3_R1.fastq.gz,7\n");
    Path report = home.resolve("report.html");
    String item = "item 1 \"" + name + '"';

    Command run =
        start(
            "run --max-attempts 1 --csv %s %s --job %s".formatted(table, options, job),
            "echo bad {id} >&2; false");

    assertThat(run.exit.join()).isEqualTo(3);
    assertThat(run.err()).contains("[" + item + "] bad 7", item + " has failed");
    assertThat(succeed("logs " + job).out()).contains("[" + item + "] bad 7");
    assertThat(succeed("dead-letters " + job).out()).startsWith("1\t" + name + "\t");
    assertThat(succeed("dead-letters -o json " + job).out()).contains("fq/S3_R1.fastq.gz");
    succeed("report -o " + report + " " + job);
    assertThat(report).content().contains('"' + name + '"').doesNotContain("fq/S3_R1");
  }

  @Test
  void followingShowsARunningItemAndEndsWithIt() throws IOException {
    Command run = start("run --job " + job, "echo early; " + gate() + "; echo late {}", ":::", "a");
    await().atMost(Duration.ofSeconds(90)).until(() -> !journals().isEmpty());
    assertThat(succeed("logs --item 1 " + job).err()).contains("attempt 1 is still running");

    Command logs = start("logs -f --item 1 " + job);
    logs.awaitOutput("early\n");
    Command missing = start("logs -f --item 20 " + job);
    await().atMost(Duration.ofSeconds(90)).until(() -> missing.err().contains("no item 20 yet"));
    release();
    assertThat(missing.exit.join()).isEqualTo(2);

    assertThat(logs.exit.join()).as(logs.err()).isZero();
    assertThat(logs.out()).isEqualTo("early\nlate a\n");
    assertThat(run.exit.join()).isZero();
  }

  @Test
  @Tag("queue-independent")
  void theStandardErrorOfAStreamHandlerBelongsToTheItemInHand() {
    String program =
        """
        n=0
        while read -r line; do
          echo "note $((n + 1))" >&2
          printf '{"index":%s,"ok":true}\\n' $n
          n=$((n + 1))
        done
        """;
    succeed("run -p 1 --handler stream --job " + job, program, ":::", "a", "b");

    assertThat(succeed("logs " + job).out().lines())
        .containsExactly("[item 1 \"a\"] note 1", "[item 2 \"b\"] note 2");
  }

  @Test
  @Tag("queue-independent")
  void lineBufferPrintsLinesWhileTheItemRunsAndNoneTwice() throws IOException {
    Command run =
        start(
            "run --line-buffer --tag --job " + job,
            "echo early; " + gate() + "; printf {}",
            ":::",
            "a");
    run.awaitOutput("a\tearly\n");
    release();

    assertThat(run.exit.join()).as(run.err()).isZero();
    assertThat(run.out()).isEqualTo("a\tearly\na\ta");
  }

  @Test
  @Tag("queue-independent")
  void lineBufferLosesNothingOfAnOutputThatOutgrowsItsLog() {
    String all = IntStream.rangeClosed(1, 900_000).mapToObj(i -> i + "\n").collect(joining());

    Command run = succeed("run -u -k -p 2 --job " + job, "seq {}", ":::", "900000", "2");

    assertThat(run.out().equals(all + "1\n2\n")).isTrue();
  }

  @Test
  @Tag("queue-independent")
  void aResultsFolderHasTheLastAttemptOfEachItemAndBelongsToItsJob() throws IOException {
    Path folder = home.resolve("out");
    String options = " --max-attempts 2 --tolerate-failed-items 1 --results " + folder + "/";
    String command = "echo out {}; echo err $GLEANER_ATTEMPT >&2; test {} = a || exit 7";
    assertThat(succeed("run --job " + job + options, command, ":::", "a", "b").out()).isEmpty();

    assertThat(folder.resolve("1/item")).hasContent("a");
    assertThat(folder.resolve("1/exitcode")).hasContent("0");
    assertThat(folder.resolve("1/stderr")).hasContent("err 1");
    assertThat(folder.resolve("2/stdout")).hasContent("out b");
    assertThat(folder.resolve("2/stderr")).hasContent("err 2");
    assertThat(folder.resolve("2/exitcode")).hasContent("7");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder(".gleaner", "1", "2");

    Files.delete(folder.resolve("2/stderr"));
    succeed("results " + job + " --results " + folder + "/");
    assertThat(folder.resolve("2/stderr")).hasContent("err 2");

    Command other = start("run" + options, command, ":::", "a");
    assertThat(other.exit.join()).isEqualTo(2);
    assertThat(other.err()).contains("already has the results of job " + job);

    succeed("delete " + job);
    succeed("run --job " + job + options, command, ":::", "a");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder(".gleaner", "1");
  }

  /** Returns the variables that name the servers; none for the embedded ones. */
  Map<String, String> servers() {
    return Map.of();
  }

  /** Returns a shell command that waits for {@link #release}. */
  String gate() {
    return "until test -e '%s'; do sleep 0.05; done".formatted(home.resolve("released"));
  }

  void release() throws IOException {
    Files.writeString(home.resolve("released"), "");
  }

  List<Path> journals() {
    try (Stream<Path> files = Files.walk(home)) {
      return files.filter(file -> file.toString().endsWith(".journal")).toList();
    } catch (IOException | UncheckedIOException e) {
      // A file of the running Job has disappeared during the walk.
      return journals();
    }
  }

  Command succeed(String options, String... more) {
    Command command = start(options, more);
    assertThat(command.exit.join()).as(command.err()).isZero();
    return command;
  }

  /** Starts gleaner. The first of the further words, if there are any, is a shell command. */
  Command start(String options, String... more) {
    List<String> words = new ArrayList<>(List.of(options.split(" ", -1)));
    if (options.startsWith("run ")) {
      words.add("--shell");
    }
    words.addAll(List.of(more));
    Map<String, String> env = new HashMap<>(servers());
    env.put("XDG_STATE_HOME", home.toString());
    env.put("PATH", String.valueOf(System.getenv("PATH")));
    Command command = new Command();
    CliContext context =
        new CliContext(
            env,
            InputStream.nullInputStream(),
            command.out,
            new PrintStream(command.err, true, UTF_8));
    command.exit.completeAsync(
        () -> GleanerMain.run(words.toArray(String[]::new), context),
        task -> new Thread(task).start());
    return command;
  }

  static final class Command {
    final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    String out() {
      return out.toString(UTF_8);
    }

    String err() {
      return err.toString(UTF_8);
    }

    void awaitOutput(String text) {
      await().atMost(Duration.ofSeconds(90)).until(() -> out().contains(text) || exit.isDone());
      assertThat(out()).as(err()).contains(text);
    }
  }
}
