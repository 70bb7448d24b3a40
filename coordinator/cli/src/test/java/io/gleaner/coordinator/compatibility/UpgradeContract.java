package io.gleaner.coordinator.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.Result;
import io.gleaner.api.RunningWorker;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What every release stored is opened by this version, with the same command lines. */
@Timeout(300)
abstract class UpgradeContract {
  static final String COMMAND = " -- sh ./item {}";
  static final String RESUME_INTERRUPTED =
      "run --job %interrupted -p 1 -c 2 --max-attempts 1000 --retry-delay 1s --max-retry-delay 1s"
          + " --drain 100ms --results ./interrupted.jsonl --joblog ./interrupted.log"
          + COMMAND;

  private static final JsonMapper JSON = new JsonMapper();

  @Retention(RetentionPolicy.RUNTIME)
  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("io.gleaner.coordinator.compatibility.Fixture#releases")
  @interface EachRelease {}

  /** Unpacks a recording, with the queues of the named Jobs; it is closed after the test. */
  abstract Fixture open(String release, String... scenarios) throws Exception;

  /** Works like {@link #open} for the submitted Jobs, and names their servers in its variables. */
  abstract Fixture openSubmitted(String release) throws Exception;

  @EachRelease
  @Tag("queue-independent")
  void jobsAreListedAsTheyWereLeft(String release) throws Exception {
    Fixture stored = open(release);

    assertThat(stored.gleaner(0, "status").out())
        .containsPattern("complete-\\w+ +Complete +3/3")
        .containsPattern("failed-\\w+ +Failed +2/3")
        .containsPattern("interrupted-\\w+ +Interrupted +6/8");
  }

  @EachRelease
  @Tag("queue-independent")
  void aCompleteJobRunsNothingAgainAndCanBeDeleted(String release) throws Exception {
    Fixture stored = open(release, "complete");
    String run = "run --job %complete -p 1 --results ./complete.jsonl -a ";

    JsonNode status = JSON.readTree(stored.gleaner(0, "status %complete -o json").out());
    assertThat(status.path("phase").asText()).isEqualTo("Complete");
    assertThat(status.path("done").asInt()).isEqualTo(3);
    assertThat(stored.gleaner(0, run + "./good.txt" + COMMAND).err()).contains("Nothing was run");
    assertThat(stored.gleaner(2, run + "./failing.txt" + COMMAND).err()).contains("not the input");
    assertThat(stored.started("complete")).containsExactly("a", "b", "c");
    assertThat(outputs(stored.file("complete.jsonl"))).isEqualTo(results("a b c"));
    assertThat(stored.gleaner(0, "results %complete").out().lines().toList())
        .isEqualTo(results("a b c"));

    stored.gleaner(0, "delete %complete");
    assertThat(stored.gleaner(0, "status").out()).doesNotContain("complete-");
  }

  @EachRelease
  void aFailedJobShowsItsDeadLettersAndRetriesOnlyThem(String release) throws Exception {
    Fixture stored = open(release, "failed");

    JsonNode letter = JSON.readTree(stored.gleaner(0, "dead-letters %failed -o json").out());
    assertThat(letter.path("item").asText()).isEqualTo("bad");
    assertThat(letter.path("attempts").asInt()).isEqualTo(2);
    assertThat(letter.path("exitCode").asInt()).isEqualTo(7);
    assertThat(letter.path("errorTail").asText()).contains("cannot do bad");
    assertThat(letter.path("failures").findValuesAsText("attempt")).containsExactly("1", "2");

    stored.repair();
    assertThat(stored.gleaner(0, "retry %failed").err()).contains("1 item put back");
    stored.gleaner(
        0,
        "run --job %failed -p 1 -a ./failing.txt --max-attempts 2 --retry-delay 10ms --on-exit"
            + " 9=FailJob --results ./failed.jsonl"
            + COMMAND);
    assertThat(stored.started("failed")).containsExactlyInAnyOrder("a", "c", "bad", "bad", "bad");
    assertThat(outputs(stored.file("failed.jsonl"))).isEqualTo(results("a c bad"));
    assertThat(Files.readString(stored.file("failed.jsonl")))
        .containsOnlyOnce("\"retried\"")
        .doesNotContain("\"failed\"");
  }

  @EachRelease
  void anInterruptedRunResumesFromItsKeptInputWithEveryResultOnce(String release) throws Exception {
    Fixture stored = open(release, "interrupted");
    String jobLog = Files.readString(stored.file("interrupted.log"));
    stored.repair();

    stored.gleaner(0, RESUME_INTERRUPTED);

    List<String> all = results("a b bad d slow f g h");
    assertThat(outputs(stored.file("interrupted.jsonl"))).containsExactlyInAnyOrderElementsOf(all);
    assertThat(stored.started("interrupted")).containsOnlyOnce("a", "b", "d", "f", "g", "h");
    assertThat(Files.readString(stored.file("interrupted.jsonl")))
        .as("the attempts that failed before the upgrade")
        .containsPattern("\"earlier\":\\[\\{\"attempt\":1,[^}]*\"exitCode\":7");
    assertThat(stored.gleaner(0, "results %interrupted -k").out().lines().toList()).isEqualTo(all);
    stored.gleaner(0, RESUME_INTERRUPTED);
    assertThat(Files.readString(stored.file("interrupted.log"))).startsWith(jobLog).hasLineCount(9);
    stored.gleaner(0, "report %interrupted -o ./report.html");
  }

  @EachRelease
  void aKilledRunPrintsWhatItHeldBackInOrder(String release) throws Exception {
    Fixture stored = open(release, "killed");
    String before = Files.readString(stored.file("killed.out"));
    stored.repair();

    String run = "run --job %killed -p 1 -c 2 --lease 3s -a ./slow.txt --keep-order";
    String after = stored.gleaner(0, run + " --joblog ./killed.log" + COMMAND).out();

    // A pipe gets all results that are kept, and 0.1.0-SNAPSHOT (2026-11-28) kept none that it had
    // printed.
    String whole = release.equals("0.1.0-2026-11-28") ? before + after : after;
    assertThat(whole.lines().toList()).isEqualTo(results("a b slow d e f"));
    assertThat(stored.started("killed")).containsOnlyOnce("a", "b", "d", "e", "f").hasSize(7);
    assertThat(Files.readAllLines(stored.file("killed.log"))).hasSize(7);
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithUpdate")
  @Tag("queue-independent")
  void anUpdatedJobRunsOnlyWhatIsNewInTheNextList(String release) throws Exception {
    Fixture stored = open(release, "updated");
    Files.writeString(stored.file("next.txt"), "a\nb\nd\ne\n");

    assertThat(stored.gleaner(0, "results %updated").out().lines().toList())
        .isEqualTo(results("a c d"));
    stored.gleaner(
        0, "run --job %updated --update -p 1 -a ./next.txt --results ./updated.csv" + COMMAND);

    assertThat(stored.started("updated")).containsExactly("a", "b", "c", "d", "e");
    assertThat(Files.readString(stored.file("updated.csv")))
        .contains(results("a b d e"))
        .doesNotContain("result c");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithOldInputRules")
  @Tag("queue-independent")
  void aJobKeepsTheInputRulesWithWhichItBegan(String release) throws Exception {
    Fixture stored = open(release, "updated");
    String update = "run --job %updated --update -p 1 --results ./updated.csv -a ./next.txt";

    Files.writeString(stored.file("next.txt"), "a\n\nd\n");
    stored.gleaner(0, update + COMMAND);
    Files.writeString(stored.file("next.txt"), "a\n\n \nd\n");
    stored.gleaner(0, update + COMMAND);

    assertThat(stored.started("updated")).containsExactly("a", "b", "c", "d", "", " ");
  }

  @Test
  @Tag("queue-independent")
  void aJobRecognizesItsItemsInAListFromPowerShell() throws Exception {
    Fixture stored = open("0.7.0", "complete");
    Files.writeString(stored.file("good.txt"), "\uFEFFa\r\nb\r\nc\r\n", UTF_16LE);

    String run = "run --job %complete -p 1 --results ./complete.jsonl -a ./good.txt";

    assertThat(stored.gleaner(0, run + COMMAND).err()).contains("Nothing was run");
  }

  @Test
  @Tag("queue-independent")
  void aJobGoesOnWithATableInWindows1252() throws Exception {
    Fixture stored = open("0.7.0", "keyed");
    Files.writeString(stored.file("keyed.csv"), "name,größe\r\na,1\r\ne,2\r\n", ISO_8859_1);
    String run = "run --job %keyed --update --key name -p 1 --csv ./keyed.csv -- sh ./item {name}";

    stored.gleaner(0, run);
    stored.gleaner(0, run);

    assertThat(stored.started("keyed")).containsExactly("a", "b", "c", "e");
  }

  @Test
  @Tag("queue-independent")
  void aJobKeepsTheShellWithWhichItBegan() throws Exception {
    Fixture stored = open("0.7.0", "updated");
    stored.env.put("SHELL", "/bin/sh");
    stored.env.remove("PARALLEL_SHELL");
    Files.writeString(stored.file("next.txt"), "e\n");
    String line = " --update --new-command -a ./next.txt -- echo\t$0\t{}|cat";

    assertThat(stored.start("run --job %updated" + line, stored.file("old")).waitFor()).isZero();
    assertThat(stored.start("run --job %another" + line, stored.file("new")).waitFor()).isZero();

    assertThat(stored.file("old")).content().contains("/bin/sh e\n");
    assertThat(stored.file("new")).content().contains("bash e\n");
    stored.gleaner(0, "delete %another");
  }

  @Test
  void aDoubtfulItemBecomesAFailedOneUnlessItWasAccepted() throws Exception {
    Fixture stored = open("0.7.0", "complete");
    stored.stampAttempt("complete", "b", StampJournal.FAILED_PIPE);
    stored.stampAttempt("complete", "c", StampJournal.FAILED_PIPE);
    stored.stampAttempt("complete", "c", StampJournal.ACCEPTED_PIPE);
    String run = "run --job %complete -p 1 --results ./complete.jsonl -a ./good.txt" + COMMAND;

    stored.gleaner(3, run);

    assertThat(outputs(stored.file("complete.jsonl"))).isEqualTo(results("a c"));
    assertThat(stored.gleaner(0, "dead-letters %complete").out()).contains("end of its pipe");

    stored.gleaner(0, "retry %complete");
    stored.gleaner(0, run);
    stored.gleaner(0, run);

    assertThat(stored.started("complete")).containsExactly("a", "b", "c", "b");
    assertThat(outputs(stored.file("complete.jsonl"))).isEqualTo(results("a c b"));
  }

  @Test
  @Tag("queue-independent")
  void doubtfulItemsOfAnUpdatedJobRunAgainWithTheNextUpdate() throws Exception {
    Fixture stored = open("0.7.0", "updated");
    stored.stampAttempt("updated", "a", StampJournal.FAILED_PIPE);
    Files.writeString(stored.file("next.txt"), "a\nc\nd\n");

    assertThat(stored.gleaner(1, "results %updated").err()).contains("1 item", "--update");

    stored.stampAttempt("updated", "d", StampJournal.FAILED_PIPE);
    stored.gleaner(
        0, "run --job %updated --update -p 1 -a ./next.txt --results ./updated.csv" + COMMAND);

    assertThat(stored.started("updated")).containsExactly("a", "b", "c", "d", "a", "d");
    assertThat(stored.gleaner(0, "results %updated").out().lines().toList())
        .isEqualTo(results("c a d"));
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithOldInputRules")
  @Tag("queue-independent")
  void aJobThatBeganWithWholeItemsGetsNoFieldsFilledIn(String release) throws Exception {
    Fixture stored = open(release, "updated");
    Files.writeString(stored.file("next.txt"), "{\"order\":1}\n");

    String update = "run --job %updated --update --new-command -a ./next.txt -- echo {order}";

    assertThat(stored.gleaner(0, update).out()).contains("{order} {\"order\":1}");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithLogs")
  @Tag("queue-independent")
  void largeOutputsAndLogsAreShownWhole(String release) throws Exception {
    Fixture stored = open(release, "large");

    assertThat(stored.gleaner(0, "results %large -k").out())
        .isEqualTo("result a\n" + "\0".repeat(5_000_000) + "result large\n");
    Fixture.Output log = stored.gleaner(0, "logs %large --item 2");
    assertThat(log.out() + log.err()).contains("made large");
    assertThat(stored.gleaner(0, "run --job %large -p 1" + COMMAND + " ::: a large").err())
        .contains("Nothing was run")
        .doesNotContain("missing", "changed");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithTables")
  void aSortedTableWithSizesResumes(String release) throws Exception {
    Fixture stored = open(release, "sized");
    stored.repair();

    String run =
        "run --job %sized -p 1 -c 1 --csv ./sized.csv --item-memory {memory} --longest-first {time}";
    String printed = stored.gleaner(3, run + " --max-attempts 1 -k -- sh ./item {name}").out();

    assertThat(printed.lines().toList()).isEqualTo(results("a slow d"));
    assertThat(stored.started("sized")).containsExactly("d", "bad", "slow", "slow", "a");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithTables")
  @Tag("queue-independent")
  void aCheckpointFollowsItsItemIntoARefreshedList(String release) throws Exception {
    Fixture stored = open(release, "checkpoints");
    stored.repair();
    Files.writeString(stored.file("failing.txt"), "c\na\nbad\n");

    String run = "run --job %checkpoints --refresh -p 1 -a ./failing.txt -k --checkpoints";
    String printed = stored.gleaner(0, run + " --checkpoint-dir ./ -- sh ./steps {}").out();

    assertThat(printed).isEqualTo("result c\n1\nresult a\n1\nresult bad\n2\n");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithTables")
  void aFailedItemContinuesFromItsCheckpoint(String release) throws Exception {
    Fixture stored = open(release, "checkpoints");
    stored.repair();
    stored.gleaner(0, "retry %checkpoints");

    String run = "run --job %checkpoints -p 1 -a ./failing.txt --max-attempts 1 -k --checkpoints";
    String printed = stored.gleaner(0, run + " --checkpoint-dir ./ -- sh ./steps {}").out();

    assertThat(printed).isEqualTo("result a\n1\nresult bad\n2\nresult c\n1\n");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithTables")
  @Tag("queue-independent")
  void aTableThatWasUpdatedByItsKeyRunsOnlyNewKeys(String release) throws Exception {
    Fixture stored = open(release, "keyed");
    Files.writeString(stored.file("keyed.csv"), "name,note\nd,x\nc,x\nb,x\na,x\n");

    String run = "run --job %keyed --update --key name -p 1 --csv ./keyed.csv -- sh ./item {name}";

    assertThat(stored.gleaner(0, run).out()).isEqualTo("result d\n");
    assertThat(stored.gleaner(0, "results %keyed -k").out().lines().toList())
        .isEqualTo(results("a b c d"));
  }

  @EachRelease
  void aRefreshRunsNoFinishedItemAgain(String release) throws Exception {
    Fixture stored = open(release, "failed", "killed");
    stored.repair();
    Files.writeString(stored.file("next.txt"), "c\nnew\nbad\na\n");

    stored.gleaner(
        0, "run --job %failed --refresh -p 1 -a ./next.txt --results ./failed.jsonl" + COMMAND);
    Fixture.Output resumed =
        stored.gleaner(0, "run --job %killed --refresh -p 1 -k -a ./slow.txt" + COMMAND);

    assertThat(stored.started("failed")).containsOnlyOnce("a", "c", "new");
    assertThat(outputs(stored.file("failed.jsonl"))).isEqualTo(results("c a new bad"));
    assertThat(stored.started("killed")).containsOnlyOnce("a", "b", "d", "e", "f");
    if (release.equals("0.1.0-2026-11-28")) {
      assertThat(resumed.err()).contains("no stored output for 2 items");
      String advised = resumed.err().replaceFirst("(?s).*To run that item, add (.*?);.*", "$1");
      String line = "run --job %killed --refresh -p 1 -k -a ./slow.txt " + advised + COMMAND;
      assertThat(stored.gleaner(0, line).err()).contains("no stored output for 1 item");
    } else {
      assertThat(resumed.out().lines().toList()).isEqualTo(results("a b slow d e f"));
    }
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithUpdate")
  @Tag("queue-independent")
  void aRefreshFindsTheResultsOfAllEarlierLists(String release) throws Exception {
    Fixture stored = open(release, "updated");

    String printed =
        stored.gleaner(0, "run --job %updated --refresh -p 1 -k" + COMMAND + " ::: d b a").out();

    assertThat(printed.lines().toList()).isEqualTo(results("d b a"));
    assertThat(stored.started("updated")).containsExactly("a", "b", "c", "d");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("recordingsWithARefresh")
  @Tag("queue-independent")
  void aRefreshedJobKeepsTheResultOfAnItemThatLeftItsList(String release) throws Exception {
    Fixture stored = open(release, "refreshed");
    stored.repair();

    Fixture.Output run =
        stored.gleaner(0, "run --job %refreshed --refresh -p 1 -k" + COMMAND + " ::: b bad a");

    assertThat(run.out().lines().toList()).isEqualTo(results("b bad a"));
    assertThat(run.err()).doesNotContain("changed", "damaged");
    assertThat(stored.started("refreshed")).containsExactly("a", "b", "c", "bad", "bad");
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithSubmittedJobs")
  void aWorkerFindsAnUnfinishedSubmittedJobAndRunsTheRest(String release) throws Exception {
    Fixture stored = openSubmitted(release);
    String name = stored.job("submitted-open");
    List<String> ran = new CopyOnWriteArrayList<>(stored.started("submitted-open"));
    BlockingQueue<JobSummary> ends = new LinkedBlockingQueue<>();

    try (GleanerClient client = Gleaner.connect(stored.env)) {
      assertThat(client.jobs("submitted-*"))
          .extracting(JobSummary::name, JobSummary::state, JobSummary::succeeded)
          .containsExactly(
              tuple(stored.job("submitted-failed"), JobSummary.State.FAILED, 2L),
              tuple(name, JobSummary.State.ACTIVE, 3L));

      try (RunningWorker worker = workOnSubmittedJobs(client, ran, ends)) {
        assertThat(ends.take())
            .extracting(JobSummary::name, JobSummary::state, JobSummary::succeeded)
            .containsExactly(name, JobSummary.State.COMPLETE, 6L);
      }
      assertThatThrownBy(() -> client.job(name).items(List.of("other")).submit())
          .hasMessageContaining("exists with other items");
      Job again = client.job(name).items(List.of("f", "e", "d", "c", "b", "a")).submit();
      assertThat(again.created()).isFalse();
      assertThat(ran).containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f");

      again.delete();
      assertThat(client.jobs(name)).isEmpty();
    }
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithSubmittedJobs")
  void aFailedSubmittedJobShowsItsFailuresAndRetriesOnlyThem(String release) throws Exception {
    Fixture stored = openSubmitted(release);
    List<String> ran = new CopyOnWriteArrayList<>();
    BlockingQueue<JobSummary> ends = new LinkedBlockingQueue<>();

    try (GleanerClient client = Gleaner.connect(stored.env)) {
      // The worker is to find only the failed Job.
      client.find(stored.job("submitted-open")).orElseThrow().delete();
      Job job = client.find(stored.job("submitted-failed")).orElseThrow();
      assertThat(job.summary().endedAt()).isPresent();
      try (Stream<Result> failures = job.failures()) {
        assertThat(failures)
            .singleElement()
            .satisfies(failure -> {
              assertThat(failure.item()).isEqualTo("bad");
              assertThat(failure.attempt()).isEqualTo(2);
              assertThat(failure.errorOutput()).contains("cannot do bad", "at SubmitJobs");
            });
      }

      try (RunningWorker worker = workOnSubmittedJobs(client, ran, ends)) {
        job.retry();
        assertThat(ends.take())
            .extracting(JobSummary::state, JobSummary::succeeded, JobSummary::failed)
            .containsExactly(JobSummary.State.COMPLETE, 3L, 0L);
      }
      assertThat(ran).containsExactly("bad");
      job.delete();
    }
  }

  @ParameterizedTest(name = "stored by {0}")
  @MethodSource("releasesWithParameters")
  void aLargeSubmittedJobKeepsItsQueueAndItsParameters(String release) throws Exception {
    Fixture stored = openSubmitted(release);
    String name = stored.job("bulk");
    Queue<String> ran = new ConcurrentLinkedQueue<>();
    stored.started("bulk").forEach(item -> ran.add(item + " EUR"));

    try (GleanerClient client = Gleaner.connect(stored.env)) {
      Job job = client.find(name).orElseThrow();
      assertThat(job.summary().succeeded()).isEqualTo(3);
      WorkHandler handler =
          (context, item) -> {
            ran.add(item.text() + " " + context.parameters(String.class));
            return Bytes.EMPTY;
          };
      try (RunningWorker worker = client.worker(name).concurrency(8).handler(handler).start()) {
        assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
      }

      assertThat(ran)
          .containsExactlyInAnyOrderElementsOf(
              IntStream.rangeClosed(1, 1500).mapToObj(item -> item + " EUR").toList());
      job.delete();
    }
  }

  /** Starts a worker for all submitted Jobs, which notes their items and their ends. */
  private static RunningWorker workOnSubmittedJobs(
      GleanerClient client, List<String> ran, BlockingQueue<JobSummary> ends) {
    return client
        .worker("submitted-*")
        .handler((context, item) -> {
          ran.add(item.text());
          return Bytes.EMPTY;
        })
        .onEnd(ends::add)
        .start();
  }

  static List<String> releasesWithSubmittedJobs() throws IOException {
    return Fixture.releases().stream().filter(name -> !name.matches("0\\.[1-6]\\..*")).toList();
  }

  static List<String> releasesWithParameters() throws IOException {
    return releasesWithSubmittedJobs().stream().filter(name -> !name.equals("0.7.0")).toList();
  }

  static List<String> recordingsWithARefresh() throws IOException {
    return Fixture.releases().stream().filter(name -> !name.matches("0\\.[1-3]\\..*")).toList();
  }

  static List<String> releasesWithTables() throws IOException {
    return releasesWithLogs().stream()
        .filter(release -> !release.equals("0.2.0-2026-12-28"))
        .toList();
  }

  static List<String> releasesWithLogs() throws IOException {
    return releasesWithUpdate().stream()
        .filter(release -> !release.equals("0.1.0-2026-12-27"))
        .toList();
  }

  static List<String> releasesWithOldInputRules() throws IOException {
    return releasesWithUpdate().stream().filter(name -> name.matches("0\\.[1-7]\\..*")).toList();
  }

  static List<String> releasesWithUpdate() throws IOException {
    return Fixture.releases().stream()
        .filter(release -> !release.equals("0.1.0-2026-11-28"))
        .toList();
  }

  @Test
  void resultsThatTheFirstReleaseDidNotKeepAreReportedAndNotRunAgain() throws Exception {
    Fixture stored = open("0.1.0-2026-11-28", "killed");
    stored.repair();
    String run = "run --job %killed -p 1 -c 2 --lease 3s -a ./slow.txt";
    stored.gleaner(0, run + COMMAND);

    assertThat(stored.gleaner(0, "results %killed").err()).contains("2 results", "older version");
    assertThat(stored.gleaner(2, run + " --update" + COMMAND).err())
        .contains("without its earlier results");
  }

  @EachRelease
  void appliedObjectsAreShownAndGoOn(String release) throws Exception {
    Fixture stored = open(release, "applied-failed", "applied-interrupted");
    stored.repair();
    Path log = stored.file("coordinator.log");
    Process coordinator = stored.start("coordinator", log);
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> assertThat(log).content().contains("the coordinator runs"));

      JsonNode plain = JSON.readTree(stored.gleaner(0, "get job/plain -o json").out());
      assertThat(plain.at("/metadata/labels/team").asText()).isEqualTo("a");
      assertThat(plain.at("/status/succeeded").asInt()).isEqualTo(1);
      assertThat(stored.gleaner(0, "describe job/plain").out()).contains("SuccessfulCreate");
      assertThat(stored.gleaner(0, "logs job/plain").out()).isEqualTo("hello\n");
      assertThat(stored.gleaner(0, "get cronjobs").out()).contains("nightly", "0 4 * * *");
      assertThat(stored.gleaner(0, "apply -f ./objects.yaml").out().lines().toList())
          .hasSize(4)
          .allMatch(line -> line.endsWith(" unchanged"));
      assertThat(stored.gleaner(0, "dead-letters %applied-failed").out()).contains("cannot do bad");
      assertThat(stored.gleaner(3, "results %applied-failed -k").out().lines().toList())
          .isEqualTo(results("a c"));

      // For one lease after Redis has restarted, an ended Job cannot be reopened.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> stored.gleaner(0, "retry %applied-failed").err().contains("put back"));
      // The interruption may have cost the slow item its only attempt.
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> {
            stored.gleaner(0, "retry %applied-interrupted");
            return stored
                .gleaner(Set.of(0, 1, 3), "results %applied-interrupted")
                .out()
                .contains("result slow");
          });
      for (String job : List.of("%applied-interrupted", "%applied-failed")) {
        stored.gleaner(0, "wait wqj/" + job + " --for=condition=Complete --timeout 2m");
      }
      assertThat(stored.gleaner(0, "results %applied-interrupted -k").out().lines().toList())
          .isEqualTo(results("a b slow d e f"));
      assertThat(stored.started("applied-interrupted")).containsOnlyOnce("a", "b", "d", "e", "f");
      assertThat(stored.gleaner(0, "results %applied-failed -k").out().lines().toList())
          .isEqualTo(results("a bad c"));

      stored.gleaner(0, "delete -f ./objects.yaml");
      stored.gleaner(0, "wait wqj/%applied-failed --for=delete --timeout 2m");
    } catch (AssertionError e) {
      throw new AssertionError("The coordinator's log:\n" + Files.readString(log), e);
    } finally {
      coordinator.destroy();
      coordinator.waitFor();
    }
  }

  /** Returns the lines that the recorded command prints for these items. */
  static List<String> results(String items) {
    return Stream.of(items.split(" ", -1)).map(item -> "result " + item).toList();
  }

  /** Returns the outputs of the done items in a file of results. */
  static List<String> outputs(Path file) throws IOException {
    List<String> outputs = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      JsonNode result = JSON.readTree(line);
      if (result.path("status").asText().equals("done")) {
        outputs.add(result.path("output").asText().strip());
      }
    }
    return outputs;
  }
}
