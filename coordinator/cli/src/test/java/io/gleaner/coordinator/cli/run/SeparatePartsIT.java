package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code fill} and {@code worker} as separate commands, with Redis as the queue. */
@Timeout(120)
class SeparatePartsIT {
  private static final String TABLE = "id,name\n1,ann\n2,bob\n";

  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final String job = "parts-" + UUID.randomUUID().toString().substring(0, 8);
  private final StringWriter workerLog = new StringWriter();

  private record Outcome(int code, String out, String err) {}

  /** Returns the URI of the queue's server. */
  String broker() {
    return redis.uri().toString();
  }

  @AfterEach
  void removeJob() {
    try (redis) {
      gleaner("", "delete", job);
    }
  }

  @Test
  void aWorkerSaysWhenItWaitsJoinsRegainsTheLedgerAndEnds() {
    CompletableFuture<Integer> working = inBackground(() -> worker("--", "echo"));
    awaitLog("Waiting for Job " + job);

    assertThat(fill("a\n", "--no-seal").code).isZero();
    awaitLog("Joined Job " + job);
    redis.kill();
    redis.startAgain();
    awaitLog("The ledger is connected again.");
    assertThat(gleaner("", "seal", job).code).isZero();

    assertThat(working.join()).isZero();
    assertThat(workerLog.toString().lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("Waiting", "127.0.0.1:" + redis.port()),
            line -> assertThat(line).contains("Joined"),
            line -> assertThat(line).contains("connected again"),
            line -> assertThat(line).isEqualTo("gleaner worker: The Job is complete."));
  }

  @Test
  void aWorkerThatExpectsAnUpdateWaitsForItThroughAnOutage() {
    assertThat(fill("a\n", "--update").code).isZero();
    assertThat(worker("--", "echo")).isZero();
    Map<String, String> env = new HashMap<>(env());
    env.put("GLEANER_COMPOSE_FILL_OPTIONS", "--update");
    CompletableFuture<Integer> working =
        inBackground(() ->
            WorkerMain.commandLine(env, new PrintWriter(workerLog, true))
                .execute("--job=" + job, "--await-servers=2m", "--", "echo"));
    awaitLog("Waiting for the coordinator to update");

    redis.kill();
    awaitLog("Waiting for it");
    redis.startAgain();
    assertThat(fill("a\nb\n", "--update").code).isZero();

    assertThat(working.join()).isZero();
    assertThat(results()).containsExactly("a", "b");
  }

  @Test
  void aWorkerWaitsForAnUpdateForAsLongAsTheCoordinatorReadsItsItems() throws IOException {
    assertThat(fill("a\n", "--update").code).isZero();
    assertThat(worker("--", "echo")).isZero();
    Map<String, String> env = new HashMap<>(env());
    env.put("GLEANER_COMPOSE_FILL_OPTIONS", "--update");
    CompletableFuture<Integer> working;
    try (PipedOutputStream list = new PipedOutputStream()) {
      InputStream in = new PipedInputStream(list);
      list.write("a\nb\n".getBytes(UTF_8));
      var _ = inBackground(() -> gleaner(in, "fill", "--job=" + job, "--update").code);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              gleaner("", "status", job, "-o", "json").out.matches("(?s).*\"leader\" : \"[^\"].*"));
      working =
          inBackground(() ->
              WorkerMain.commandLine(env, new PrintWriter(workerLog, true))
                  .execute("--job=" + job, "--await-servers=1s", "--", "echo"));
      awaitLog("Waiting for the coordinator to update");
      assertThat(working).failsWithin(Duration.ofSeconds(3));
    }

    assertThat(working.join()).isZero();
    assertThat(results()).containsExactly("a", "b");
  }

  @Test
  void aWorkerOfARunSaysNothing() {
    assertThat(fill("a\n").code).isZero();
    String status = gleaner("", "status", job, "-o", "json").out;
    String uid = status.replaceAll("(?s).*\"uid\" : \"([^\"]+)\".*", "$1");

    assertThat(worker("--uid=" + uid, "--", "echo")).isZero();

    assertThat(workerLog.toString()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "--csv=-|echo hello {NAME}|hello ann",
        "--csv=-|echo {2}|ann",
        "--csv=-|echo [0-9]{2} {id}|[0-9]{2} 1",
        "--csv=- --longest-first={id}|echo {name}|ann",
        "--csv=-|--env=WHO={name} --stdin printenv WHO|ann",
        "--colsep=, --header=:|echo {id}-{name}|1-ann",
        "-N2|echo {2}|1,ann",
        "--csv=-|echo|{\"id\":\"1\",\"name\":\"ann\"}",
        "--csv=-|echo %{code} x{3} {}|%{code} x{3} {\"id\":\"1\",\"name\":\"ann\"}",
        "--chunk=0|echo {name} {}|{name} id,name"
      })
  void aWorkerUsesColumnsExactlyIfItsCommandNamesOne(String input, String command, String first) {
    assertThat(fill(TABLE, input.split(" ", -1)).code).isZero();

    assertThat(worker(command.split(" ", -1))).isZero();

    assertThat(results()).first().isEqualTo(first);
    assertThat(workerLog.toString().lines()).as("It only joins and ends").hasSize(2);
  }

  @Test
  void aWorkerThatStartsBeforeTheHeaderArrivesUsesTheColumns() throws IOException {
    CompletableFuture<Integer> working = inBackground(() -> worker("--", "echo", "{name}"));
    awaitLog("Waiting for Job " + job);

    CompletableFuture<Outcome> filling;
    try (PipedOutputStream producer = new PipedOutputStream()) {
      InputStream pipe = new PipedInputStream(producer);
      filling = inBackground(() -> gleaner(pipe, "fill", "--job=" + job, "--csv=-"));
      awaitLog("Waiting for the first item");
      producer.write(TABLE.getBytes(UTF_8));
    }

    assertThat(filling.join().code).isZero();
    assertThat(working.join()).isZero();
    assertThat(results()).containsExactly("ann", "bob");
  }

  @Test
  void anOutputThatNamesAColumnIsCheckedAgainstTheJob() {
    String[] words = {"--output=" + home + "/{name}.txt", "--", "sh", "-c", "echo {#} >{output}"};
    assertThat(fill("a\n").code).isZero();
    assertThat(worker(words)).isEqualTo(2);
    assertThat(workerLog.toString()).contains("--output must contain a placeholder");

    assertThat(gleaner("", "delete", job).code).isZero();
    assertThat(fill(TABLE, "--csv=-").code).isZero();
    assertThat(worker(words)).isZero();
    // A file gets its final name when its result is collected.
    assertThat(gleaner("", "results", job).code).isZero();
    assertThat(home.resolve("ann.txt")).exists();
  }

  @Test
  void aWorkerThatWaitsForColumnsKeepsItsOrphanTimeout() {
    assertThat(worker("--orphan-timeout=1s", "--", "echo", "{name}")).isEqualTo(75);
    assertThat(workerLog.toString()).contains("The Job has had no run for 1 s.");
  }

  @Test
  void aTableWithoutRowsEndsItsWorker() {
    assertThat(fill("id,name\n", "--csv=-").code).isZero();
    assertThat(worker("--", "echo", "{name}")).isZero();
  }

  @Test
  void aMistypedColumnIsRefusedBesideARealOneAndReportedAlone() {
    assertThat(fill(TABLE, "--csv=-").code).isZero();

    assertThat(worker("--", "echo", "{id}", "{nmae}")).isEqualTo(2);
    assertThat(workerLog.toString()).contains("There is no column {nmae}");

    assertThat(worker("--", "echo", "{other}")).isZero();
    assertThat(workerLog.toString()).contains("No column matches {other}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--|echo {id}", "--|echo", "--columns|--|echo {id}"})
  void aMistypedColumnIsRefused(String start) {
    String[] words = (start + " >" + home + "/{nmae}").split("\\|", -1);
    assertThat(fill(TABLE, "--csv=-", "--chunk=0").code).isZero();

    assertThat(worker(words)).isEqualTo(2);
    assertThat(workerLog.toString()).contains("There is no column {nmae}", "Did you mean {name}?");
  }

  @Test
  void aWorkerFillsInTheFieldsOfJsonObjects() {
    CompletableFuture<Integer> working = inBackground(() -> worker("--", "echo", "no. {order}"));
    awaitLog("Waiting for Job " + job);

    assertThat(fill("{\"order\":1}\n{\"order\":2}\n").code).isZero();

    assertThat(working.join()).isZero();
    assertThat(results()).containsExactly("no. 1", "no. 2");
  }

  @Test
  void aWorkerLeavesTheBracesAloneIfTheItemsAreNoObjects() {
    assertThat(fill("a\n").code).isZero();

    assertThat(worker("--", "echo", "{order}")).isZero();
    assertThat(results()).containsExactly("{order} a");
  }

  @Test
  void aWorkerFailsAnItemWhoseEmptyCellWouldEndAPath() {
    assertThat(fill("id,name\n1,\n2,bob\n", "--csv=-").code).isZero();

    assertThat(worker("--", "echo", "data/{name}")).isEqualTo(3);
    assertThat(String.join("", results())).isEqualTo("data/bob");
  }

  @Test
  void aWorkerRefusesATableWithoutAHeader() {
    assertThat(fill("0.1,1\n0.2,2\n", "--csv=-").code).isZero();

    assertThat(worker("--", "echo", "{1}", "{2}")).isEqualTo(2);
    assertThat(workerLog.toString()).contains("header has only numbers");
  }

  @Test
  void aFillRefusesPairsOfUnequalLists() {
    Outcome refused = fill("", ":::", "a", "b", ":::+", "1");

    assertThat(refused.code).isEqualTo(2);
    assertThat(refused.err).contains("2 and 1 values");
  }

  @Test
  void aWorkerGivesAScriptItsArrayIndexOrFailsTheItem() {
    assertThat(fill("7\nx\n").code).isZero();

    assertThat(worker("--", "sh", "-c", "echo task $SLURM_ARRAY_TASK_ID")).isEqualTo(3);
    assertThat(String.join("", results())).isEqualTo("task 7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--stdin|--|sed|s/.*/{name}/", "--|printf|%s%.0s\\n|{name}|{}"})
  void aCommandThatTakesTheWholeItemKeepsItsBraces(String words) {
    assertThat(fill(TABLE, "--csv", "-").code).isZero();

    assertThat(worker(words.split("\\|", -1))).isZero();

    assertThat(String.join("", results())).isEqualTo("{name}{name}");
    assertThat(workerLog.toString()).containsOnlyOnce("add --columns");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--|echo|hello {name}", "--|echo 'hello {name}'"})
  void columnsInsideAProgramsTextAreFilledInWithANotice(String words) {
    assertThat(fill(TABLE, "--csv", "-").code).isZero();

    assertThat(worker(words.split("\\|", -1))).isZero();

    assertThat(results()).containsExactly("hello ann", "hello bob");
    assertThat(workerLog.toString()).containsOnlyOnce("add {} where it expects the item");
  }

  @Test
  void aCommandThatGetsBatchesAsJsonIsToldSoOnce() {
    assertThat(fill("a\nb\nc\nd\n", "-N2").code).isZero();

    assertThat(worker("--", "echo")).isZero();

    assertThat(results()).containsExactly("[\"a\",\"b\"]", "[\"c\",\"d\"]");
    assertThat(workerLog.toString()).containsOnlyOnce("Add --columns");
  }

  @Test
  void anUnsealedJobTakesFurtherItemsFromAPipe() {
    assertThat(fill("a\nb\n", "--no-seal").code).isZero();
    assertThat(fill("a\nb\nc\n", "--no-seal").err)
        .isEqualTo("gleaner: job %s has 3 items and is not sealed.\n".formatted(job));
    assertThat(fill("a\nb\nc\nd\n").err).contains("has 4 items and is sealed");

    assertThat(worker("--", "echo")).isZero();
    assertThat(results()).containsExactly("a", "b", "c", "d");
  }

  @Test
  void newItemsAloneAreRefusedWithAdviceThatWorks() throws IOException {
    Path list = home.resolve("list");
    assertThat(fill("a\n", "--no-seal").code).isZero();
    assertThat(fill("", "--no-seal", "-a", Files.writeString(list, "a\nb\n").toString()).code)
        .isZero();

    for (String wrong : List.of("c\n", "a\nc\n")) {
      Outcome refused = fill(wrong, "--no-seal");
      assertThat(refused.code).isEqualTo(2);
      assertThat(refused.err).contains("followed by").doesNotContain("--refresh", "--update");
    }

    assertThat(fill("a\nb\nc\n", "--no-seal").err).contains("has 3 items");
  }

  @Test
  void aSealedJobTakesNoFurtherItems() {
    assertThat(fill("a\n").code).isZero();

    assertThat(fill("a\n", "--no-seal").err).contains("is sealed");
    Outcome refused = fill("a\nb\n", "--no-seal");

    assertThat(refused.code).isEqualTo(2);
    assertThat(refused.err).contains("is sealed", "--update instead of --no-seal");
    assertThat(fill("a\nb\n", "--update").code).isZero();
  }

  @Test
  void statusListsTheJobsOnTheServersWithoutTheirStateFolders() throws IOException {
    assertThat(fill("a\nb\n").code).isZero();
    Files.move(home.resolve("gleaner"), home.resolve("lost"));

    Outcome plain = gleaner("", "status");
    assertThat(plain.out).doesNotContain(job);
    assertThat(plain.err).contains("gleaner status --servers");
    assertThat(gleaner("", "status", "--servers").out)
        .matches("NAME +STATUS +DONE +AGE\n" + job + " +Waiting +0/2 +\\d+s\n");

    assertThat(gleaner("", "suspend", job).code).isZero();
    assertThat(gleaner("", "status", "--servers").out).contains("Suspended");
    assertThat(gleaner("", "resume", job).code).isZero();
    assertThat(worker("--", "echo")).isZero();
    assertThat(gleaner("", "status", "--servers").out).containsPattern("Complete +2/2");

    assertThat(gleaner("", "delete", job).code).isZero();
    assertThat(gleaner("", "status", "--servers").out).doesNotContain(job);
  }

  private void awaitLog(String text) {
    Callable<String> log = workerLog::toString;
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(log, it -> it.contains(text));
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> command) {
    return CompletableFuture.supplyAsync(command, task -> DaemonThreads.start("command", task));
  }

  private List<String> results() {
    return gleaner("", "results", job, "--keep-order").out.lines().toList();
  }

  private Outcome fill(String input, String... options) {
    return gleaner(input, join(Stream.of("fill", "--job=" + job), options));
  }

  private Outcome gleaner(String input, String... words) {
    return gleaner(new ByteArrayInputStream(input.getBytes(UTF_8)), words);
  }

  private Outcome gleaner(InputStream in, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        GleanerMain.run(words, new CliContext(env(), in, out, new PrintStream(err, true, UTF_8)));
    return new Outcome(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  private int worker(String... words) {
    return WorkerMain.commandLine(env(), new PrintWriter(workerLog, true))
        .execute(join(Stream.of("--job=" + job), words));
  }

  private static String[] join(Stream<String> first, String... others) {
    return Stream.concat(first, Stream.of(others)).toArray(String[]::new);
  }

  private Map<String, String> env() {
    return Map.of(
        "XDG_STATE_HOME", home.toString(),
        "GLEANER_BROKER", broker(),
        "GLEANER_LEDGER", redis.uri().toString());
  }
}
