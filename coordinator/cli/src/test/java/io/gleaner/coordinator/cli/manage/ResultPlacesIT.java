package io.gleaner.coordinator.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two machines share a Redis, and each has a state folder that the other cannot see. */
@Timeout(120)
class ResultPlacesIT {
  private static final String LARGE = "head -c 2000000 /dev/zero | tr '\\0' x; echo";

  @TempDir private Path folder;
  private final InstalledRedis redis = InstalledRedis.start();

  private record Outcome(int code, String out, String err) {}

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void aReaderOfMoreThanOneMebibyteBecomesThePlaceAndOthersAreToldWhereItIs() throws IOException {
    on("a", "fill", "--job=j", ":::", "1", "2");
    work("--", "sh", "-c", "head -c 600000 /dev/zero | tr '\\0' x; echo", "{}");

    Outcome first = on("a", "results", "j", "--results", path("a/all.jsonl"));
    assertThat(first.code).isZero();
    assertThat(first.err).contains("are now collected in " + path("a/all.jsonl"));
    assertThat(on("b", "results", "j").out).hasLineCount(2);

    hide("a");
    Outcome second = on("b", "results", "j");
    assertThat(second.code).isEqualTo(1);
    assertThat(second.err).contains("missing here: items 1-2", path("a/all.jsonl"));
    assertThat(on("b", "attach", "j").code).isZero();
    assertThat(on("b", "results", "j", "--results", path("a.hidden/all.jsonl")).code).isZero();
  }

  @Test
  void attachFailsIfTheLogOfItsOwnMachineIsGone() throws IOException {
    on("a", "fill", "--job=j", ":::", "1");
    work("--", "echo", "{}");
    assertThat(on("a", "results", "j", "--take-over").code).isZero();
    hide("a");

    Outcome attached = on("a", "attach", "j");

    assertThat(attached.code).isEqualTo(1);
    assertThat(attached.err).contains("missing here: item 1.");
  }

  @Test
  void aFullerTableStaysAndTheShorterOneIsWrittenBesideIt() throws IOException {
    String[] run = {"run", "--job=j", "--results", path("all.csv"), "--", "echo", ":::", "1", "2"};
    assertThat(on("a", run).code).isZero();
    String table = Files.readString(folder.resolve("all.csv"));
    hide("a");

    Outcome repeated = on("b", run);

    assertThat(repeated.code).isEqualTo(1);
    assertThat(repeated.err).contains("all.partial.csv", "--refresh --redo missing");
    assertThat(folder.resolve("all.csv")).hasContent(table);
    assertThat(folder.resolve("all.partial.csv")).content().hasLineCount(1);
  }

  @Test
  void aFolderAndAJobLogKeepTheResultsThatTheLogLacks() throws IOException {
    String[] run = {
      "run",
      "--job=j",
      "--results",
      path("each") + "/",
      "--joblog",
      path("log"),
      "--",
      "echo",
      ":::",
      "1",
      "2"
    };
    assertThat(on("a", run).code).isZero();
    hide("a");

    assertThat(on("b", run).code).isZero();

    assertThat(folder.resolve("each/2/stdout")).hasContent("2");
    assertThat(folder.resolve("log")).content().hasLineCount(3);
  }

  @Test
  void updatesFromTwoStateFoldersPrintEachResultOnceAndNumberThemInOrder() throws IOException {
    List<String> words =
        new ArrayList<>(List.of("run", "--job=j", "--update", "--", "echo", ":::"));
    for (int night = 1; night <= 4; night++) {
      words.add("item" + night);

      Outcome update = on(night % 2 == 0 ? "b" : "a", words.toArray(String[]::new));

      assertThat(update.code).as(update.err).isZero();
      assertThat(update.out).isEqualTo("item" + night + "\n");
      assertThat(update.err).doesNotContain("set aside");
    }
    hide("a");
    assertThat(on("b", "results", "j", "--results", path("all.csv")).code).isZero();
    assertThat(Files.readAllLines(folder.resolve("all.csv")).stream().skip(1))
        .map(row -> row.split(",", 2)[0])
        .containsExactly("1", "2", "3", "4");
  }

  @Test
  void aNoticeIsEnoughForResultsWithoutOutput() throws IOException {
    String[] run = {"run", "--job=j", "--", "true", ":::", "1", "2"};
    assertThat(on("a", run).code).isZero();
    hide("a");

    Outcome repeated = on("b", run);

    assertThat(repeated.code).isZero();
    assertThat(repeated.err).contains("None of them has any standard output");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "2"})
  void aRefreshRunsAnItemWhoseResultIsLostOnlyIfItIsAskedTo(String redo) throws IOException {
    List<String> command =
        List.of(
            "-k",
            "-p1",
            "--",
            "sh",
            "-c",
            "echo $0 | tee -a " + path("starts"),
            "{}",
            ":::",
            "1",
            "2",
            "3");
    Function<String, Outcome> refresh =
        options ->
            on(
                "a",
                Stream.concat(
                        Stream.of(("run --job=j --refresh" + options).split(" ", -1)),
                        command.stream())
                    .toArray(String[]::new));
    assertThat(refresh.apply("").code).isZero();
    StateFolder state = StateFolder.of(new JobName("j"), env("a"));
    Path log = state.file(state.names(StateEntry.RESULTS::equals).get(0));
    Files.writeString(log, Files.readString(log).replace("{\"index\":1", "\0".repeat(10)));

    Outcome refused = refresh.apply("");
    assertThat(refused.code).isEqualTo(2);
    assertThat(refused.err).contains("missing here: item 2.", "add --redo missing");

    assertThat(refresh.apply(" --redo " + redo).out).isEqualTo("1\n2\n3\n");
    assertThat(Files.readAllLines(folder.resolve("starts")))
        .containsExactlyInAnyOrder("1", "2", "3", "2");
  }

  @Test
  void aReaderLeavesOutputFilesToTheCoordinatorUnlessItIsToldToTakeOver() {
    leavePlace("1", "2");
    work("--output", path("{}.txt"), "--", "sh", "-c", "echo $0 | tee $1", "{}", "{output}");

    Outcome looked = on("b", "results", "j");
    assertThat(looked.code).isEqualTo(1);
    assertThat(looked.err).contains("items 1-2", "gleaner results j --take-over");
    assertThat(folder.resolve("1.txt")).doesNotExist();

    Outcome taken = on("b", "results", "j", "--take-over");
    assertThat(taken.code).isZero();
    assertThat(taken.out.lines()).containsExactlyInAnyOrder("1", "2");
    assertThat(folder.resolve("1.txt")).hasContent("1");
    assertThat(folder.resolve("all.jsonl")).content().hasLineCount(2);
  }

  @Test
  void aLaterReaderIsToldOfOutputFilesThatItCannotSee() throws IOException {
    on("a", "fill", "--job=j", ":::", "1", "2");
    work("--output", path("a/{}.txt"), "--", "sh", "-c", "echo $0 | tee $1", "{}", "{output}");
    assertThat(on("a", "results", "j", "--results", path("all.jsonl")).err).doesNotContain("lacks");
    assertThat(on("b", "results", "j").err).isEmpty();

    hide("a");
    Outcome later = on("b", "results", "j");

    assertThat(later.code).isZero();
    assertThat(later.err).contains("lacks 2 output files of job j, such as " + path("a/"));
  }

  @Test
  void aFollowerCollectsIntoThePlaceWhenAWorkerWaitsForACollector() {
    leavePlace("1");
    CompletableFuture<Outcome> following =
        CompletableFuture.supplyAsync(
            () -> on("b", "results", "j", "--follow"),
            task -> DaemonThreads.start("results", task));

    work("--", "sh", "-c", LARGE, "{}");

    assertThat(following.join().code).isZero();
    assertThat(following.join().out.length()).isEqualTo(2_000_001);
    assertThat(folder.resolve("all.jsonl")).content().hasLineCount(1);
  }

  @Test
  void aResultWhoseLargeOutputIsGoneIsMissingAndTheOthersAreDelivered() throws IOException {
    assertThat(
            on(
                    "a",
                    "run",
                    "--job=j",
                    "--",
                    "sh",
                    "-c",
                    "test $0 = 1 || exec echo $0; " + LARGE,
                    "{}",
                    ":::",
                    "1",
                    "2")
                .code)
        .isZero();
    StateFolder state = StateFolder.of(new JobName("j"), env("a"));
    state.names(StateEntry.LARGE_OUTPUTS::equals).forEach(state::delete);

    Outcome read = on("a", "results", "j");

    assertThat(read.code).isEqualTo(1);
    assertThat(read.out).isEqualTo("2\n");
    assertThat(read.err).contains("missing here: item 1.", "large outputs are gone");
  }

  @Test
  void resultsThatAnEarlierReleaseHasTakenAreNotTakenForEmpty() {
    leavePlace("1");
    work("--", "echo");
    try (JobSession session = attach()) {
      session.asLeader(token -> new LedgerRequest.Discard(token, 1));
    }

    assertThat(on("b", "results", "j").code).isEqualTo(1);
  }

  @Test
  void storedResultsSurviveARunWithoutTheirServersAndComeBackWithThem() {
    assertThat(on("a", "run", "--job=j", "--", "echo", ":::", "precious").code).isZero();
    Map<String, String> withoutServers =
        Map.of("XDG_STATE_HOME", path("a"), "PATH", System.getenv("PATH"));

    assertThat(gleaner(withoutServers, "run", "--job=j", "--", "echo", ":::", "other").err)
        .contains("set aside");

    assertThat(on("a", "results", "j")).isEqualTo(new Outcome(0, "precious\n", ""));
    assertThat(gleaner(withoutServers, "results", "j").out).isEqualTo("other\n");
  }

  /** Fills the Job, and records all.jsonl as its place, as a coordinator does before it dies. */
  private void leavePlace(String... items) {
    on(
        "a",
        Stream.concat(Stream.of("fill", "--job=j", ":::"), Stream.of(items))
            .toArray(String[]::new));
    try (JobSession session = attach();
        Results results =
            Results.open(
                new JobFiles(StateFolder.of(session.job(), env("a")), session.uid()),
                folder.resolve("all.jsonl"))) {
      session.announceCollecting(/* hasOpenFiles= */ true);
      results.recordPlace(session);
    }
  }

  private JobSession attach() {
    LedgerCalls calls =
        new LedgerCalls(
            RedisLedgers.connect(redis.uri(), "j", "test"), false, new StopSignal(), Notices.NONE);
    return JobSession.attach(calls, new JobName("j"), "coordinator");
  }

  private void hide(String machine) throws IOException {
    Files.move(folder.resolve(machine), folder.resolve(machine + ".hidden"));
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  private void work(String... words) {
    StringWriter err = new StringWriter();
    int code =
        WorkerMain.commandLine(env("worker"), new PrintWriter(err))
            .execute(Stream.concat(Stream.of("--job=j"), Stream.of(words)).toArray(String[]::new));
    assertThat(code).as(err::toString).isZero();
  }

  private Outcome on(String machine, String... words) {
    return gleaner(env(machine), words);
  }

  private static Outcome gleaner(Map<String, String> env, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        GleanerMain.run(
            words,
            new CliContext(
                env,
                InputStream.nullInputStream(),
                out,
                new PrintStream(err, true, StandardCharsets.UTF_8)));
    return new Outcome(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private Map<String, String> env(String machine) {
    String uri = redis.uri().toString();
    return Map.of(
        "XDG_STATE_HOME",
        path(machine),
        "GLEANER_BROKER",
        uri,
        "GLEANER_LEDGER",
        uri,
        "PATH",
        System.getenv("PATH"));
  }
}
