package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.item.Bytes;
import io.gleaner.platform.ThisHost;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Whole Jobs through the Java API, on the embedded servers. */
@Timeout(180)
@Isolated("compares the JVM's threads, and replaces its standard streams")
public class JobIT {
  /** The JDK's own pools, which it shares among all code in the JVM. */
  private static final Pattern JDK_THREADS =
      Pattern.compile(
          "process reaper.*|ForkJoinPool.*|CompletableFutureDelayScheduler|awaitility.*");

  @TempDir Path home;
  private final String name = "api-" + UUID.randomUUID();

  /** Points a builder at the servers under test. */
  JobBuilder on(JobBuilder builder) {
    return builder.stateHome(home);
  }

  private JobBuilder named() {
    return on(Gleaner.job(name));
  }

  /** Runs a script for each item, which is $1. The test's folder is $0. */
  private JobBuilder script(String script) {
    return named().command("sh", "-c", script, home.toString(), "{}");
  }

  @Test
  void aLargeResultIsReadAsAStreamForAsLongAsItsJobExists() throws IOException {
    List<Result> results;
    try (Job job =
        on(Gleaner.job())
            .items(List.of(20_000_000, 3))
            .handler(Zeros.class)
            .parallelism(1)
            .start()) {
      results = job.resultsInOrder().toList();

      assertThat(results).extracting(Result::outputSize).containsExactly(20_000_000L, 3L);
      try (InputStream output = results.get(0).openOutput()) {
        assertThat(output.transferTo(OutputStream.nullOutputStream())).isEqualTo(20_000_000);
      }
      assertThat(results.get(0).outputBytes().length).isEqualTo(20_000_000);
      assertThat(results.get(0)).hasToString("20000000: 20000000 bytes");
    }

    assertThat(results.get(1).openOutput()).hasBinaryContent(new byte[3]);
    assertThatThrownBy(results.get(0)::openOutput)
        .isInstanceOf(JobException.class)
        .hasMessageContaining("lasts only as long as its Job");
  }

  @Test
  @Tag("queue-independent")
  void anArrayScriptGetsItsIndexAndAdviceInJavaTerms() throws IOException {
    Path script =
        Files.writeString(
            home.resolve("job.sh"),
            "#SBATCH --array=1-2\necho $SLURM_ARRAY_TASK_ID\n: $SLURM_ARRAY_TASK_COUNT\n");
    List<String> notices = new CopyOnWriteArrayList<>();

    try (Job job =
        named().items(List.of(7)).command("sh", script.toString()).onNotice(notices::add).start()) {
      assertThat(job.results().map(Result::outputBytes)).containsExactly(new byte[] {'7', '\n'});
    }
    assertThat(notices)
        .anyMatch(notice -> notice.contains("env(\"SLURM_ARRAY_TASK_COUNT\", \"VALUE\")"));
  }

  @Test
  void theLongestItemStartsFirstOnceAWrongPlaceholderIsCorrected() {
    JobBuilder builder = script("echo $1").items(List.of(1, 2)).parallelism(1);
    try (Job job = builder.longestFirst("{size}").start()) {
      assertThatThrownBy(job::await).hasMessageContaining("Cannot sort item 1");
    }
    try (Job job = builder.longestFirst("{}").start()) {
      assertThat(job.results().map(Result::index)).containsExactly(1L, 0L);
    }
  }

  @Test
  @Tag("queue-independent")
  void aShellCommandReadsColumnsInItsOwnFolder() {
    try (Job job =
        named()
            .items(List.of("{\"name\": \"a b\"}"))
            .command("echo {name} | tr a-z A-Z >upper")
            .shell()
            .workdir(home + "/work{#}")
            .parallelism(1)
            .start()) {
      assertThat(job.results().map(Result::succeeded)).containsExactly(true);
    }
    assertThat(home.resolve("work1/upper")).hasContent("A B");
  }

  @Test
  @Tag("queue-independent")
  void aPythonFunctionNeedsNoCommand() {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/python3")), "Python is not installed");

    try (Job job = named().items(List.of("a b")).python("string:capwords").parallelism(1).start()) {
      assertThat(job.results().map(result -> result.output().strip())).containsExactly("A B");
    }
  }

  @Test
  @Tag("queue-independent")
  void workerProcessesDoNotHandOutTheSameGpu() {
    // No item ends before both devices are in use. mkdir fails if the item's device already is.
    String script =
        "cd $0; mkdir held$CUDA_VISIBLE_DEVICES || exit; touch used$CUDA_VISIBLE_DEVICES;"
            + " until [ -e used4 -a -e used7 ]; do sleep 0.05; done;"
            + " echo $TAG $GLEANER_WORKER; rmdir held$CUDA_VISIBLE_DEVICES";
    try (Job job =
        script(script)
            .items(List.of(1, 2, 3, 4, 5, 6))
            .itemGpus(1)
            .gpuDevices("4", "7")
            .env("TAG", "n{}")
            .concurrency(1)
            .maxAttempts(1)
            .start()) {
      List<Result> results = job.resultsInOrder().toList();

      assertThat(results).hasSize(6).allMatch(it -> it.output().startsWith("n" + it.item() + " "));
      assertThat(results.stream().map(it -> it.output().split(" ", 2)[1]).distinct()).hasSize(2);
      assertThat(results).allMatch(it -> it.cpuTime().isPresent());
    }
  }

  @Test
  void aCancelledItemFailsAloneAndACancelledJobCanBeReopened()
      throws IOException, InterruptedException {
    JobBuilder builder =
        script("touch $0/began-$1; until [ -e $0/go ]; do sleep 0.1; done")
            .items(List.of("a", "b", "c"))
            .parallelism(1)
            .maxAttempts(1);
    try (Job job = builder.start();
        Job view = named().attach()) {
      await()
          .until(() -> Files.exists(home.resolve("began-a")) && job.summary().total().isPresent());
      assertThatThrownBy(() -> job.cancelItems(0, 3))
          .isInstanceOf(JobException.class)
          .hasMessageContaining("no item 4");
      view.cancelItems(0);
      assertThat(job.results().findFirst().map(Result::error)).hasValue("cancelled");
      await().until(() -> Files.exists(home.resolve("began-b")));
      job.suspendAfterRunningItems();
      job.cancel();
      assertThat(job.await().reason()).isEqualTo("Cancelled");
      Files.createFile(home.resolve("go"));
      job.retry();
      assertThat(job.await().succeeded()).isEqualTo(3);
    }
  }

  @Test
  @Tag("quick")
  void aTemporaryJobGivesItsResultsAndLeavesNothingBehind() throws InterruptedException {
    Set<Thread> threads = Thread.getAllStackTraces().keySet();
    Set<ProcessHandle> processes =
        ProcessHandle.current().descendants().collect(Collectors.toSet());
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream err = System.err;
    List<String> notices = new CopyOnWriteArrayList<>();
    List<JobSummary> progress = new CopyOnWriteArrayList<>();
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try (Job job =
        on(Gleaner.job())
            .items(List.of(Path.of("a b.png"), "two\nlines", 3))
            .command("sh", "-c", "echo noise >&2; printf %s \"$1\"", "sh")
            .onNotice(notices::add)
            .onProgress(progress::add)
            .start()) {
      assertThat(job.resultsInOrder().map(Result::output))
          .containsExactly("a b.png", "two\nlines", "3");
      JobSummary end = job.await();
      assertThat(end.state()).isEqualTo(JobSummary.State.COMPLETE);
      assertThat(end.total()).hasValue(3);
      assertThat(job.results()).hasSize(3);
    } finally {
      System.setErr(err);
    }

    assertThat(printed.toString(StandardCharsets.UTF_8)).isEmpty();
    assertThat(notices).contains("[item 3 \"3\"] noise");
    assertThat(progress).last().extracting(JobSummary::succeeded).isEqualTo(3L);
    assertThat(home.resolve("gleaner/jobs")).isEmptyDirectory();
    assertThat(ProcessHandle.current().descendants()).isSubsetOf(processes);
    await()
        .untilAsserted(() ->
            assertThat(
                    Thread.getAllStackTraces().keySet().stream()
                        .filter(it -> !threads.contains(it))
                        .map(Thread::getName))
                .allMatch(JDK_THREADS.asMatchPredicate()));
  }

  @Test
  @Tag("queue-independent")
  void resultsArriveWhileTheJobRunsInEitherOrder() throws Exception {
    try (Job job =
        script("until [ $1 != slow ] || [ -e $0/go ]; do sleep 0.05; done; echo $1")
            .items(Stream.of("slow", "quick"))
            .parallelism(2)
            .start()) {
      assertThat(job.results().findFirst().map(Result::item)).hasValue("quick");
      assertThat(job.await(Duration.ZERO)).isEmpty();
      Files.createFile(home.resolve("go"));

      assertThat(job.resultsInOrder().map(Result::item)).containsExactly("slow", "quick");
      assertThat(job.results().map(Result::index)).containsExactly(1L, 0L);
    }
  }

  @Test
  @Tag("queue-independent")
  void onlyPartialOutputReturnsWhatAFailedItemHasWritten() {
    try (Job job =
        on(Gleaner.job())
            .items(List.of("a"))
            .command("sh", "-c", "printf half; false")
            .maxAttempts(1)
            .start()) {
      Result failed = job.results().findFirst().orElseThrow();

      assertThat(failed.partialOutput()).isEqualTo("half");
      assertThat(List.<Runnable>of(failed::output, failed::outputBytes, failed::openOutput))
          .allSatisfy(read ->
              assertThatThrownBy(read::run)
                  .isInstanceOf(JobException.class)
                  .hasMessageStartingWith("a failed: "));
    }
  }

  @Test
  @Tag("queue-independent")
  void aHandlerRunsFromTheCallersClassPathAndShowsItsOwnFrame() throws InterruptedException {
    try (Job job =
        on(Gleaner.job())
            .items(List.of("7", "x"))
            .handler(Square.class)
            .parallelism(1)
            .maxAttempts(1)
            .start()) {
      List<Result> results = job.resultsInOrder().toList();

      assertThat(results)
          .extracting(Result::succeeded, Result::partialOutput)
          .containsExactly(tuple(true, "49"), tuple(false, ""));
      assertThat(results.get(1).error()).contains("NumberFormatException");
      assertThat(results.get(1).errorOutput()).contains("JobIT$Square.handle(JobIT.java:");
      assertThat(job.await().reason()).isEqualTo("FailedItems");
    }
  }

  @Test
  void failedItemsAreRetriedAfterTheEnd() throws Exception {
    Path list = Files.writeString(home.resolve("list"), "good\r\nbad\r\n");
    try (Job job =
        script("echo $1 >>$0/ran; [ $1 = good ] || [ -e $0/fixed ]")
            .itemsFromLines(list)
            .maxAttempts(1)
            .start()) {
      assertThat(job.await().state()).isEqualTo(JobSummary.State.FAILED);
      Files.createFile(home.resolve("fixed"));
      job.retry();

      assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
      assertThat(job.resultsInOrder())
          .extracting(Result::item, Result::succeeded)
          .containsExactly(tuple("good", true), tuple("bad", true));
      assertThat(Files.readAllLines(home.resolve("ran")))
          .containsExactlyInAnyOrder("good", "bad", "bad");
    }
  }

  @Test
  void aClosedJobIsResumedAndCanBeAttachedTo() throws Exception {
    JobBuilder builder =
        script("until [ $1 = a ] || [ -e $0/go ]; do sleep 0.05; done; echo $1 | tee -a $0/ran")
            .items(List.of("a", "b"))
            .parallelism(2);
    Job first = builder.start();
    try (first;
        Job view = named().attach()) {
      assertThat(view.results().findFirst().map(Result::item)).hasValue("a");
      assertThatThrownBy(builder::start)
          .isInstanceOf(JobException.class)
          .hasMessageContaining("already open");
      view.suspend();
      assertThat(first.summary().state()).isEqualTo(JobSummary.State.SUSPENDED);
      assertThat(view.await(Duration.ZERO)).isEmpty();
    }
    assertThatThrownBy(first::summary).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> named().items(List.of("a", "b")).command("true").start())
        .isInstanceOf(JobException.class);

    Files.createFile(home.resolve("go"));
    try (Job second = builder.start()) {
      second.resume();
      assertThat(second.await().succeeded()).isEqualTo(2);
    }
    assertThat(Files.readAllLines(home.resolve("ran"))).containsExactly("a", "b");
    try (Job attached = named().attach()) {
      assertThat(attached.await().state()).isEqualTo(JobSummary.State.COMPLETE);
      assertThat(attached.resultsInOrder().map(Result::output)).containsExactly("a\n", "b\n");
    }
    try (Job other = builder.items(List.of("a", "c")).start()) {
      assertThatThrownBy(other::await)
          .isInstanceOf(JobException.class)
          .hasMessageContaining("input");
    }
  }

  @Test
  @Tag("queue-independent")
  void anInterruptedConsumerDoesNotDisturbTheRun() throws Exception {
    try (Job job = script("until [ -e $0/go ]; do sleep 0.05; done").items(List.of("a")).start()) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> job.results().findFirst()).isInstanceOf(JobException.class);
      assertThatThrownBy(job::await).isInstanceOf(InterruptedException.class);
      Files.createFile(home.resolve("go"));

      assertThat(job.await().succeeded()).isEqualTo(1);
    }
  }

  @Test
  void anErrorOfTheInputOrOfTheCommandReachesTheCaller() {
    Stream<Integer> broken = Stream.of("1", "x").map(Integer::parseInt);
    try (Job job = on(Gleaner.job()).items(broken).command("echo").start()) {
      assertThatThrownBy(job::await)
          .isInstanceOf(JobException.class)
          .hasCauseInstanceOf(NumberFormatException.class);
    }
    try (Job job = on(Gleaner.job()).items(List.of(1)).command("no-such-program").start()) {
      assertThatThrownBy(() -> job.results().toList())
          .isInstanceOf(JobException.class)
          .hasMessageContaining("no-such-program");
    }
    assertThatThrownBy(() -> named().attach())
        .isInstanceOf(JobException.class)
        .hasMessageContaining(name);
  }

  @Test
  @Tag("queue-independent")
  void anErrorInTheStreamOfItemsEndsTheJob() {
    Stream<Object> items =
        Stream.generate(() -> {
          throw new ExceptionInInitializerError("no setting");
        });
    try (Job job = script("true").items(items).start()) {
      assertThatThrownBy(job::await)
          .isInstanceOf(JobException.class)
          .hasMessageContaining("no setting");
    }
  }

  @Test
  @Tag("queue-independent")
  void theDeathOfABackgroundThreadEndsTheJob() {
    // The listener is called on the thread that reads the worker's standard error.
    JobBuilder builder =
        script("echo fatal >&2; exec tail -f /dev/null")
            .items(List.of(1))
            .drain(Duration.ZERO)
            .onNotice(line -> {
              if (line.contains("fatal")) {
                throw new AssertionError("from the listener");
              }
            });
    try (Job job = builder.start()) {
      assertThatThrownBy(job::await)
          .isInstanceOf(JobException.class)
          .hasMessageContaining("from the listener");
    }
  }

  @Test
  @Tag("queue-independent")
  void aHandlerHasTheProgramsZoneAndLocaleAndItsErrorNamesATimeoutThatItIgnores() {
    TimeZone zone = TimeZone.getDefault();
    Locale locale = Locale.getDefault();
    // This is the choice that is hardest to notice, because the JVM sets the same property.
    String property = System.setProperty("user.timezone", "Pacific/Chatham");
    TimeZone.setDefault(null);
    Locale.setDefault(Locale.CANADA_FRENCH);
    try (Job job =
        named()
            .items(List.of("settings", "block"))
            .handler(Inspecting.class)
            .parallelism(1)
            .concurrency(1)
            .maxAttempts(1)
            .itemTimeout(Duration.ofSeconds(3))
            .grace(Duration.ofMillis(100))
            .start()) {
      List<Result> results = job.resultsInOrder().toList();

      assertThat(results.get(0).output()).isEqualTo("Pacific/Chatham fr_CA 0,5");
      assertThat(results.get(1).error()).contains("timed out after 3s");
    } finally {
      System.setProperty("user.timezone", property);
      TimeZone.setDefault(zone);
      Locale.setDefault(locale);
    }
  }

  public static final class Inspecting implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return item.text().equals("block")
          ? new CompletableFuture<Bytes>().join()
          : Bytes.utf8(
              "%s %s %.1f".formatted(TimeZone.getDefault().getID(), Locale.getDefault(), 0.5));
    }
  }

  /** Returns as many zero bytes as the item says. */
  public static final class Zeros implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return Bytes.wrap(new byte[Integer.parseInt(item.text())]);
    }
  }

  @Test
  void aHandlerThatSavesWhenItIsWarnedContinuesAtNoCost() {
    Path saved = home.resolve("saved");
    try (Job job =
        on(Gleaner.job())
            .items(List.of("a"))
            .handler(Saving.class)
            .parallelism(1)
            .checkpoints(saved)
            .itemTimeout(Duration.ofSeconds(61))
            .warnSignal("USR1", Duration.ofMinutes(1))
            .maxAttempts(1)
            .start()) {
      assertThat(job.resultsInOrder().map(Result::outputBytes)).containsExactly(new byte[] {'a'});
    }
    assertThat(saved).isEmptyDirectory();
  }

  /** Saves its item when it is warned, and returns it in the next attempt. */
  public static final class Saving implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) throws IOException {
      Path state = context.checkpoint().resolve("state");
      if (Files.exists(state)) {
        return Bytes.wrap(Files.readAllBytes(state));
      }
      while (!context.warned()) {
        Thread.onSpinWait();
      }
      Files.write(state, item.array());
      throw new IOException("not finished");
    }
  }

  /** Squares a number. */
  public static final class Square implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      int number = Integer.parseInt(item.text());
      return Bytes.utf8(Integer.toString(number * number));
    }
  }

  @Test
  void aRefreshRunsOnlyWhatIsNeededAndGivesTheWholeList() throws IOException {
    String script = "echo $1 >>$0/ran; printf $1";
    assertThat(refreshed(script(script).items(List.of("a", "b", "c"))))
        .containsExactly("0 a", "1 b", "2 c");

    assertThat(refreshed(script(script).items(Stream.of("d", "c", "a")).redo(1)))
        .containsExactly("0 d", "1 c", "2 a");
    JobBuilder changed = script("printf new").items(List.of("a"));
    assertThatThrownBy(() -> refreshed(changed))
        .hasMessageContainingAll("redoAll()", "newCommand()");
    assertThat(refreshed(changed.newCommand())).containsExactly("0 a");
    assertThat(Files.readAllLines(home.resolve("ran")))
        .containsExactlyInAnyOrder("a", "b", "c", "c", "d");
  }

  @Test
  void anItemWhoseFileHasChangedIsRefusedUntilARefreshRunsItAgain() throws IOException {
    Path file = Files.writeString(home.resolve("data"), "old");
    Supplier<JobBuilder> builder = () -> script("cat $1").items(List.of(file.toString()));
    assertThat(refreshed(builder.get())).containsExactly("0 old");
    Files.writeString(file, "newer");

    assertThatThrownBy(() -> builder.get().start())
        .hasMessageContainingAll("data has changed", "call refresh()", "call newCommand()");
    assertThat(refreshed(builder.get())).containsExactly("0 newer");
  }

  private static List<String> refreshed(JobBuilder builder) {
    try (Job job = builder.refresh().parallelism(1).start()) {
      return job.resultsInOrder().map(result -> result.index() + " " + result.output()).toList();
    }
  }

  @Test
  void theRateIsChangedThroughARunsOwnHandleAndThroughAnAttachedOne() throws Exception {
    try (Job job = script("true").items(List.of(1, 2, 3)).rate("1/h").start();
        Job attached = named().attach()) {
      await().until(() -> job.summary().succeeded() == 1);

      job.setRate("2/h");
      attached.setRate("none");

      assertThat(job.await().succeeded()).isEqualTo(3);
      assertThatThrownBy(() -> job.setRate("5/s")).hasMessageContaining("has ended");
    }
  }

  @Test
  void aRunIsScaledThroughItsOwnHandleAndThroughAnAttachedOne() throws Exception {
    String waiting = "touch $0/started-$1; until [ -e $0/go ]; do sleep 0.05; done";
    try (Job job = script(waiting).items(List.of(1, 2, 3)).parallelism(1).start();
        Job attached = named().attach()) {
      job.scale(2);
      await().until(() -> Files.exists(home.resolve("started-2")));
      assertThat(home.resolve("started-3")).doesNotExist();
      attached.scale(3);
      await().until(() -> Files.exists(home.resolve("started-3")));
      job.scale(1);
      assertThatThrownBy(() -> job.scale(0)).isInstanceOf(JobException.class);
      Files.createFile(home.resolve("go"));

      assertThat(job.results())
          .hasSize(3)
          .allMatch(result -> result.attempt() == 1)
          .allMatch(result ->
              result.host().equals(ThisHost.name()) && result.hosts().contains(result.host()));
      assertThatThrownBy(() -> job.scale(2)).hasMessageContaining("has ended");
    }
  }
}
