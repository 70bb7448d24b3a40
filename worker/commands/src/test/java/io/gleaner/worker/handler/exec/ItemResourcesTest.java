package io.gleaner.worker.handler.exec;

import static io.gleaner.resources.MemorySize.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.options.HandlerOptions;
import io.gleaner.resources.ControlGroups;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.NoGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real commands and stream handlers with resources. The control group is made up, so that a command
 * can imitate the kernel by counting a kill and killing itself.
 */
@Timeout(120)
class ItemResourcesTest {
  /** Shell functions. {@code hold N COMMAND} occupies N mebibytes while the command runs. */
  private static final String FUNCTIONS =
      """
      hold() { dd if=/dev/zero bs="$1"M count=1 2>/dev/null | { head -c 1 >/dev/null; eval "$2"; }; }
      forever() { while :; do sleep 1; done; }
      kernel_kill() { echo 'oom_kill 1' >'%s/sys/fs/cgroup/memory.events'; kill -9 $$; }
      """;

  @TempDir private Path root;

  private final String job = UUID.randomUUID().toString();
  private final List<Handler> handlers = new ArrayList<>();
  private final BlockingQueue<String> stderr = new LinkedBlockingQueue<>();

  @BeforeEach
  void createMachine() throws IOException {
    assumeTrue(Files.exists(Path.of("/proc/self/status")), "memory is measured through /proc");
    Files.createDirectories(root.resolve("proc/self"));
    Files.createDirectories(root.resolve("sys/fs/cgroup"));
    Files.writeString(root.resolve("proc/self/cgroup"), "0::/\n");
    Files.writeString(root.resolve("sys/fs/cgroup/memory.events"), "oom 0\noom_kill 0\n");
  }

  @AfterEach
  void closeHandlers() {
    handlers.forEach(Handler::close);
  }

  @Test
  void variablesHavePlaceholdersAndReplaceInheritedOnes() {
    Handler handler =
        worker(
            "--env=PATH=/bin:/usr/bin --env=NAME=x{.}-{#}=$y",
            "env | grep -e ^NAME= -e ^PATH= | sort");

    assertThat(output(handler, "a 'b.txt")).isEqualTo("NAME=xa 'b-1=$y\nPATH=/bin:/usr/bin\n");
  }

  @Test
  void theArrayIndexIsSetOnlyForWholeNumbers() {
    Handler handler = worker("--array-index", "echo ${SLURM_ARRAY_TASK_ID-unset}");

    assertThat(output(handler, "12")).isEqualTo("12\n");
    assertThat(output(handler, "008")).isEqualTo("8\n");
    assertThat(output(handler, "s1")).isEqualTo("unset\n");
  }

  @Test
  void threadsFollowTheCpusUnlessTheUserHasChosen() {
    String script = "echo $OMP_NUM_THREADS,$MKL_NUM_THREADS";

    assertThat(output(worker("--item-cpus=2.5", script), "")).isEqualTo("2,2\n");
    assertThat(output(worker("--item-cpus=0.5 --env=MKL_NUM_THREADS=7", script), ""))
        .isEqualTo("1,7\n");
    assertThat(output(worker("--item-cpus=1 --env=OMP_NUM_THREADS=7", script), ""))
        .startsWith("7,")
        .isNotEqualTo("7,1\n");
  }

  @Test
  void processesThatTogetherExceedTheLimitAreKilled() {
    Handler handler = worker("--item-memory=50M", "hold 30 forever & hold 30 forever");

    AttemptOutcome outcome = start(handler, "", 1, 0).join();

    assertThat(outcome.kind()).isEqualTo(Kind.FAILED);
    assertThat(outcome.error()).isEqualTo("out of memory: it used more than 50M");
    assertThat(outcome.usage().peakMemoryBytes()).isBetween(50 * MIB, 80 * MIB);
  }

  @Test
  void eachTimeOutOfMemoryDoublesTheLimit() {
    Handler handler = worker("--item-memory=10M", "hold 60 forever");

    assertThat(start(handler, "", 1, 2).join().error()).endsWith("more than 40M");
  }

  @Test
  void aCommandCanReadWhatItsAttemptMayUse() {
    String script = "echo ${GLEANER_CPUS-unset},${GLEANER_MEMORY_MB-unset}";
    Handler handler =
        worker(
            "--item-cpus=1.5 --item-memory=30M",
            "echo $GLEANER_CPUS; exit $((GLEANER_MEMORY_MB - 30))");

    assertThat(output(handler, "")).isEqualTo("1\n");
    assertThat(start(handler, "", 1, 2).join().exitCode()).isEqualTo(120 - 30);
    assertThat(output(worker("--grace=1s", script), "")).isEqualTo("unset,unset\n");
  }

  @Test
  void aSmallCommandIsNotChargedWithTheWorkersMemory() {
    AttemptOutcome outcome =
        start(
                worker("--item-memory=50M", "i=0; while [ $i -lt 50000 ]; do i=$((i+1)); done"),
                "",
                1,
                0)
            .join();

    assertThat(outcome.usage().peakMemoryBytes()).isLessThan(20 * MIB);
    assertThat(outcome.usage().cpuMillis()).isPositive();
  }

  @Test
  void theUsageOfACommandThatRunsASlurmStepIsUnknown() throws IOException {
    // The stand-in is killed for its memory, which proves that it has been sampled.
    Path srun = Files.createSymbolicLink(root.resolve("srun"), Path.of("/bin/sh"));
    Handler handler =
        worker(
            "--item-memory=10M",
            "'%s' -c 'dd if=/dev/zero bs=60M count=1 | tail -f /dev/null; exit'".formatted(srun));

    AttemptOutcome outcome = start(handler, "", 1, 0).join();

    assertThat(outcome.error()).startsWith("out of memory");
    assertThat(outcome.usage().isKnown()).isFalse();
  }

  @Test
  void aKillIsPutDownToMemoryOnlyIfTheKernelHasCountedOne() {
    Handler handler = worker("--grace=1s", "eval \"$1\"");

    assertThat(start(handler, "kill -9 $$", 1, 0).join().error())
        .isEqualTo("killed by signal 9 (SIGKILL)");
    AttemptOutcome outcome = start(handler, "kernel_kill", 1, 0).join();
    assertThat(outcome.error()).isEqualTo("out of memory: the kernel killed it");
    assertThat(outcome.kind()).isEqualTo(Kind.FAILED);
  }

  @Test
  void theVictimOfALargerNeighbourGetsItsAttemptBack() throws InterruptedException {
    Handler handler = worker("--item-memory=30M", "eval \"$1\"");
    CompletableFuture<AttemptOutcome> victim =
        start(
            handler,
            "echo ready >&2; until test -e '%s/go'; do sleep 0.05; done; kernel_kill"
                .formatted(root),
            1,
            0);
    assertThat(stderr.take()).isEqualTo("ready");

    assertThat(start(handler, "hold 60 forever", 2, 0).join().kind()).isEqualTo(Kind.FAILED);
    output(handler, "touch '%s/go'".formatted(root));

    assertThat(victim.join().kind()).isEqualTo(Kind.REFUNDED);
    assertThat(victim.join().error()).doesNotStartWith("out of memory");
  }

  @Test
  void anItemThatWaitsForAGpuCanBeStopped() throws InterruptedException {
    Handler handler = worker("--item-gpus=1 --gpu-devices=0", "echo started >&2; forever");
    CompletableFuture<AttemptOutcome> holder = start(handler, "", 1, 0);
    stderr.take();
    CompletableFuture<AttemptOutcome> waiter = new CompletableFuture<>();
    RunningAttempt attempt = handler.start(assignment("", 2, 0), waiter::complete);

    attempt.terminate();

    assertThat(waiter.join().error()).isEqualTo("stopped before it was started");
    assertThat(holder).isNotDone();
  }

  @Test
  void aStreamHandlerKeepsItsGpuUntilAnotherWorkerWaitsForIt() {
    String options = "--handler=stream --item-gpus=1 --gpu-devices=4 --env=SLOT={%}";
    String script = Streams.SHELL.formatted("answer \"\\\"$CUDA_VISIBLE_DEVICES $SLOT $$\\\"\"");
    Handler one = worker(options, script);

    String first = output(one, "a");

    assertThat(first).startsWith("4 9 ");
    assertThat(output(one, "b")).isEqualTo(first);
    assertThat(output(worker(options, script), "c")).startsWith("4 9 ");
    assertThat(Commands.runs(Long.parseLong(first.substring(4).strip()))).isFalse();
  }

  @Test
  void aStreamHandlerGetsMoreMemoryOnlyForTheItemThatNeedsIt() {
    Handler handler =
        worker(
            "--handler=stream --item-memory=40M",
            Streams.SHELL.formatted("case $line in *big*) hold 60 forever;; *) answer $$;; esac"));
    String usual = output(handler, "small");

    String larger = start(handler, "small", 9, 1).join().output().text();

    assertThat(larger).isNotEmpty().isNotEqualTo(usual);
    assertThat(start(handler, "big", 9, 0).join().error())
        .isEqualTo("out of memory: it used more than 40M");
  }

  @Test
  void anItemsOwnMemoryIsDoubled() {
    Handler handler = worker("--item-memory={}", "hold 60 forever");

    assertThat(start(handler, "15M", 1, 1).join().error()).endsWith("more than 30M");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--item-timeout={}", "--item-timeout={} --handler=stream"})
  void anItemHasItsOwnTimeLimitOrFailsForGood(String options) {
    Handler handler = worker(options, "forever");

    assertThat(start(handler, "50ms", 1, 0).join().error()).isEqualTo("timed out after 0.05s");
    assertThat(start(handler, "soon", 1, 0).join().kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
  }

  @Test
  void aStreamHandlerIsReplacedForAnotherSizeAndGivesWayWhenIdle() {
    Handler handler =
        worker(
            "--handler=stream --item-cpus={} --worker-cpus=4",
            Streams.SHELL.formatted("answer \"\\\"$OMP_NUM_THREADS $$\\\"\""));
    String first = output(handler, "2");
    assertThat(output(handler, "2")).isEqualTo(first).startsWith("2 ");

    String second = output(handler, "3");
    assertThat(second).startsWith("3 ");

    assertThat(start(handler, "4", 1, 0).join().output().text()).startsWith("4 ");
    assertThat(Commands.runs(Long.parseLong(second.substring(2).strip()))).isFalse();
  }

  /** Returns the handler of a worker with these options, which runs a shell script. */
  private Handler worker(String options, String script) {
    HandlerSettings settings =
        picocli.CommandLine.populateCommand(new HandlerOptions(), options.split(" ", -1))
            .settings();
    Provisions provisions = Provisions.of(settings, Map.of(), new ControlGroups(root));
    List<Bytes> words =
        Stream.of("/bin/sh", write(FUNCTIONS.formatted(root) + script)).map(Bytes::utf8).toList();
    ExecSettings exec = Commands.settings(null, 1 << 20);
    StderrSink sink = (item, line) -> stderr.add(line);
    Handler handler =
        settings.isStream()
            ? new StreamHandler(words.get(0), words, exec, provisions, new NoGuard(), sink)
            : new CommandHandler(
                CommandLine.resolve(words, false, false),
                exec,
                provisions,
                null,
                new NoGuard(),
                sink,
                false);
    handler.limitBy(settings.needs());
    handlers.add(handler);
    return handler;
  }

  private String write(String script) {
    try {
      return Files.writeString(root.resolve("script" + handlers.size()), script).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String output(Handler handler, String item) {
    AttemptOutcome outcome = start(handler, item, 9, 0).join();
    assertThat(outcome.error()).isEmpty();
    return outcome.output().text();
  }

  private CompletableFuture<AttemptOutcome> start(
      Handler handler, String item, int slot, int outOfMemory) {
    CompletableFuture<AttemptOutcome> outcome = new CompletableFuture<>();
    handler.start(assignment(item, slot, outOfMemory), outcome::complete);
    return outcome;
  }

  private Assignment assignment(String item, int slot, int outOfMemory) {
    return new Assignment(job, 0, 1, 1, slot, Bytes.utf8(item), List::of, outOfMemory);
  }
}
