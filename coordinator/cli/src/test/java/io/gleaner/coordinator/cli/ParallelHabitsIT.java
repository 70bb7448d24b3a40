package io.gleaner.coordinator.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ParallelHabitsIT {
  @TempDir private Path home;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final CountDownLatch halting = new CountDownLatch(1);
  private final ByteArrayOutputStream err =
      new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
          super.write(bytes, offset, length);
          if (toString(UTF_8).contains("starting no more items")) {
            halting.countDown();
          }
        }
      };

  @Test
  void resumeRunsWhatTheJobLogLacksAndResumeFailedRunsFailuresToo() throws IOException {
    String log = "-j1 -k --retries 1 --joblog " + home.resolve("log");
    assertThat(run(log, "echo {}; test {} != b", "a b c")).isEqualTo(3);
    assertThat(run(log + " --resume", "echo {}", "a b c d")).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("d\n");
    assertThat(run(log + " --resume-failed", "echo {}", "a b c d")).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("b\n");
    assertThat(column(0)).containsExactly("1", "2", "3", "4", "2");

    assertThat(run(log + " --resume", "echo {}", "a b c d")).isZero();
    assertThat(out.toString(UTF_8)).isEmpty();
    assertThat(err.toString(UTF_8))
        .contains("skipping 4 items")
        .doesNotContain("the input was empty");
  }

  @Test
  @Tag("queue-independent")
  void theJobLogTellsASignalFromAnExitCode() throws IOException {
    String log = "-j1 --retries 1 --joblog " + home.resolve("log");
    assertThat(run(log, "test {} = a && exit 137; kill -9 $$", "a b")).isEqualTo(3);
    assertThat(column(6)).containsExactly("137", "0");
    assertThat(column(7)).containsExactly("0", "9");
  }

  @Test
  void haltNowStopsAtTheFailedItem() {
    assertThat(run("-j1 --halt now,fail=1", "echo {}; test {} != b", "a b c d")).isEqualTo(3);
    assertThat(out.toString(UTF_8)).isEqualTo("a\nb\n");
  }

  @Test
  void haltSoonLetsRunningItemsFinish() throws Exception {
    // The bad item fails once another one runs. The others end only when the test releases them.
    String command =
        """
        cd '%s'
        await() { until test -e "$1"; do sleep 0.05; done; }
        if test {} = bad; then await started; exit 1; fi
        touch started; await released; echo {}
        """
            .formatted(home);
    CompletableFuture<Integer> exit =
        CompletableFuture.supplyAsync(
            () -> run("-j2 -k --halt soon,fail=1", command, "slow bad c d e f"));
    boolean halted = halting.await(60, TimeUnit.SECONDS);
    Files.createFile(home.resolve("released"));
    assertThat(exit.get()).as("%s", err).isEqualTo(3);
    assertThat(halted).as("%s", err).isTrue();
    // The failed item's slot may take one more item before the coordinator sees the failure.
    assertThat(out.toString(UTF_8)).matches("slow\n([c-f]\n)?");
  }

  @Test
  void haltWithAPercentageStopsAJobThatWouldNotEnd() {
    String command = "test {} = endless || exit 1; while :; do sleep 1; done";
    assertThat(run("-j3 --halt now,fail=50%", command, "endless a b")).isEqualTo(3);
    assertThat(err.toString(UTF_8)).contains("MaxFailedItemsExceeded");
  }

  @Test
  @Tag("queue-independent")
  void tagsAndCommandsArePrinted() {
    assertThat(run("-k -t -v --tagstring {#}:{/.}", "echo {}", "d/a.x b")).isZero();
    assertThat(out.toString(UTF_8)).isEqualTo("echo d/a.x\n1:a\td/a.x\necho b\n2:b\tb\n");
    assertThat(err.toString(UTF_8).lines()).contains("echo d/a.x", "echo b");
  }

  @Test
  @Tag("queue-independent")
  void escapeSequencesOfAFailedItemDoNotReachTheTerminal() {
    assertThat(run("--retries 1", "printf '\\033[2J%s\\n' {} >&2; false", "oops")).isEqualTo(3);
    assertThat(err.toString(UTF_8)).contains("exited with 1: oops").doesNotContain("\033[2J");
  }

  /** Returns the variables that name the servers; none for the embedded ones. */
  Map<String, String> servers() {
    return Map.of();
  }

  private List<String> column(int index) throws IOException {
    return Files.readAllLines(home.resolve("log")).stream()
        .skip(1)
        .map(line -> line.split("\t", -1)[index])
        .toList();
  }

  private int run(String options, String command, String items) {
    out.reset();
    List<String> words = new ArrayList<>(List.of(("run --shell " + options).split(" ", -1)));
    words.addAll(List.of(command, ":::"));
    words.addAll(List.of(items.split(" ", -1)));
    Map<String, String> env = new HashMap<>(servers());
    env.put("XDG_STATE_HOME", home.toString());
    env.put("PATH", String.valueOf(System.getenv("PATH")));
    return GleanerMain.run(
        words.toArray(String[]::new),
        new CliContext(env, InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8)));
  }
}
