package io.gleaner.coordinator.cli.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.run.SharedJob;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.watch.page.FailureIndex.OneItem;
import io.gleaner.coordinator.watch.page.PageSource.AllJobs;
import io.gleaner.coordinator.watch.page.PageSource.JobRow;
import io.gleaner.coordinator.watch.page.PageSource.JobSection;
import io.gleaner.coordinator.watch.page.PageSource.OfJob;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.redis.InstalledRedis;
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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The monitor on a real Redis, which is also the queue. The test starts each round itself. */
@Timeout(120)
class MonitorIT {
  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private SharedJob job;
  private SharedServers servers;
  private Monitor monitor;
  private MonitorPage page;
  private CliContext context;

  @BeforeEach
  void open() {
    job = SharedJob.on(redis, home.resolve("user"));
    Map<String, String> env = SharedJob.on(redis, home.resolve("monitor")).env();
    context =
        new CliContext(
            env,
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            new PrintStream(said, true, StandardCharsets.UTF_8));
    servers = new SharedServers(Endpoints.find(Map.of(), env).orElseThrow(), "monitor");
    monitor = new Monitor(servers, context);
    page = new MonitorPage(monitor, servers, context, /* isReadOnly= */ false);
  }

  @AfterEach
  void close() {
    try (redis) {
      page.close();
      monitor.close();
      servers.close();
    }
  }

  @Test
  void aFailedFillIsListedReadAndRetriedWithoutAnyFileOrCollectedResult() {
    failAtLastItem();
    assertThat(job.gleaner("fill --job other ::: x").code()).isZero();
    long writes = writes();
    monitor.start();

    assertThat(headings()).startsWith("Need attention (1)");
    assertThat(line("j")).isEqualTo("Failed 1/2 More items have failed than the Job tolerates.");
    assertThat(list("?OTH").sections())
        .flatExtracting(JobSection::rows)
        .extracting(JobRow::name)
        .containsExactly("other");
    assertThat(metrics())
        .contains(
            "gleaner_job_phase{job_name=\"j\",phase=\"Failed\"} 1.0",
            "gleaner_job_items_failed{job_name=\"j\"} 1.0",
            "gleaner_job_end_timestamp_seconds{job_name=\"j\"}",
            "gleaner_job_items_open{job_name=\"other\"} 1.0");
    OfJob shown = (OfJob) page.look("j");
    assertThat(shown.actions()).containsExactly("retry");
    assertThat(page.failures("j", new OneItem(1), 0, 1).items().getFirst().errorTail())
        .contains("no b");
    assertThat(page.log("j", 2)).anyMatch(line -> line.contains("no b"));
    assertThat(writes()).isEqualTo(writes);

    assertThat(page.act("j", "retry", -1)).contains("1 item put back");
    assertThat(servers.read("j").orElseThrow().leader()).isEmpty();
    monitor.refresh();
    assertThat(line("j")).startsWith("Waiting");
    assertThat(job.worker("--", "echo").code()).isZero();
    monitor.refresh();
    assertThat(line("j")).isEqualTo("Complete 2/2");
    assertThat(servers.read("j").orElseThrow().resultsFrom()).isZero();
    assertThat(home.resolve("monitor")).doesNotExist();
  }

  @Test
  void theCommandLineNamesTheSameCausesAndStateAsThePage() {
    assertSucceeds("fill --job j --max-attempts 1 ::: a b c");
    monitor.start();
    assertThat(line("j")).startsWith("Waiting");
    assertThat(job.gleaner("status --servers").out()).containsPattern("j +Waiting");
    String handler = "[ $0 = c ] && echo disk full >&2 || echo no $0 >&2; exit 1";
    assertThat(job.worker("--", "sh", "-c", handler).code()).isEqualTo(3);

    assertThat(job.gleaner("dead-letters j").err())
        .containsSubsequence("2 × exited with 1: no {}\n", "1 × exited with 1: disk full\n");
    assertThat(((OfJob) page.look("j")).picture().failed().causes())
        .extracting(FailedItems.Cause::heading)
        .containsExactly("exited with 1: no {}", "exited with 1: disk full");
    assertThat(page.retry("j", new OneItem(2))).contains("1 item put back");
    assertThat(servers.read("j").orElseThrow().failed()).isEqualTo(2);
  }

  @Test
  void anEndedJobWhoseCallbackFailsNeedsAttentionUntilItReturns() {
    AtomicBoolean isMended = new AtomicBoolean();
    try (GleanerClient client = Gleaner.connect(redis.uri(), redis.uri())) {
      client.job("j").items(List.of("a")).submit();
      client
          .worker("j")
          .handler((_, item) -> item)
          .onEnd(_ -> {
            if (!isMended.get()) {
              throw new IOException("no mail server");
            }
          })
          .start();
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> servers.read("j").orElseThrow().view().isOver());
      monitor.start();

      awaitRounds(() -> assertThat(line("j")).startsWith("Complete").contains("onEnd"));
      assertThat(headings()).containsExactly("Need attention (1)");
      assertThat(metrics()).contains("standstill{cause=\"EndUnhandled\",job_name=\"j\"} 1.0");
      assertThat(((OfJob) page.look("j")).picture().standstill()).contains("no mail server");

      isMended.set(true);
      awaitRounds(() -> assertThat(headings()).containsExactly("Ended (1)"));
      assertThat(metrics()).doesNotContain("EndUnhandled");
    }
  }

  @Test
  void onlyAJobsPageHasItsParametersAndItsTraceEndsAtTheHandler() throws InterruptedException {
    try (GleanerClient client = Gleaner.connect(redis.uri(), redis.uri())) {
      Map<String, Object> parameters = Map.of("customer", 9_007_199_254_740_993L);
      Job submitted =
          client.job("j").jsonItems(List.of(1)).parameters(parameters).maxAttempts(1).submit();
      client.worker("j").jsonHandler(Integer.class, (_, number) -> 1 / (number - 1)).start();
      submitted.await();
    }
    monitor.start();

    assertThat(((OfJob) page.look("j")).parameters()).contains("\"customer\" : 9007199254740993");
    assertThat(list("") + metrics() + said).doesNotContain("customer");
    assertThat(page.failures("j", new OneItem(0), 0, 1).items().getFirst().errorTail())
        .contains("thrown at " + getClass().getName())
        .doesNotContain("io.gleaner.api", "io.gleaner.worker");
  }

  @Test
  void aReadOnlyMonitorOffersNothingAndRefusesEveryAction() {
    failAtLastItem();
    monitor.start();
    long writes = writes();
    try (MonitorPage readOnly =
        new MonitorPage(monitor, servers, context, /* isReadOnly= */ true)) {
      assertThat(((OfJob) readOnly.look("j")).actions()).isEmpty();
      for (String action : List.of("retry", "cancel", "suspend", "finish", "resume")) {
        assertThatThrownBy(() -> readOnly.act("j", action, -1)).hasMessageContaining("read-only");
      }
      assertThatThrownBy(() -> readOnly.retry("j", new OneItem(1)))
          .hasMessageContaining("read-only");
    }
    assertThat(writes()).isEqualTo(writes);
  }

  @Test
  void aCancelledJobIsMarkedInTheMetricsAndCanBeReopened() {
    assertThat(job.gleaner("fill --job j ::: a").code()).isZero();
    assertThat(job.gleaner("cancel j").code()).isZero();
    monitor.start();
    assertThat(headings()).containsExactly("Ended (1)");
    assertThat(metrics()).contains("gleaner_job_cancelled{job_name=\"j\"} 1.0");
    assertThat(((OfJob) page.look("j")).actions()).containsExactly("retry");

    assertThat(page.act("j", "retry", -1)).contains("open again");
    monitor.refresh();
    assertThat(metrics()).contains("gleaner_job_cancelled{job_name=\"j\"} 0.0");
    assertThat(job.worker("--", "echo").code()).isZero();

    assertThat(job.gleaner("fill --job k ::: a").code()).isZero();
    assertThat(job.gleaner("cancel k").code()).isZero();
    monitor.follow("k");
    monitor.refresh();
    assertThat(metrics()).contains("gleaner_job_cancelled{job_name=\"k\"} 1.0");
  }

  @Test
  void aSubmittedJobIsSuspendedResumedAndForgottenOnceDeleted() {
    try (GleanerClient client = Gleaner.connect(redis.uri(), redis.uri())) {
      Job submitted = client.job("j").items(List.of("a")).submit();
      monitor.start();
      page.act("j", "suspend", -1);
      monitor.refresh();
      assertThat(line("j")).startsWith("Suspended");
      page.act("j", "resume", -1);
      awaitRounds(
          () -> assertThat(line("j")).startsWith("Waiting").endsWith("no worker is running."));
      assertThat(((OfJob) page.look("j")).picture().standstill()).contains("no worker is running");
      assertThat(metrics())
          .contains("gleaner_job_standstill{cause=\"NoWorker\",job_name=\"j\"} 1.0");

      submitted.delete();
      monitor.refresh();
      assertThat(list("").sections()).isEmpty();
      assertThatThrownBy(() -> page.look("j")).hasMessageContaining("There is no job j");
    }
  }

  @Test
  void aJobThatWaitsForItsTurnNeedsNoAttentionUnlikeOneThatNoWorkerMatches() {
    Semaphore gate = new Semaphore(0);
    try (GleanerClient client = Gleaner.connect(redis.uri(), redis.uri())) {
      client
          .worker("served-*")
          .concurrency(1)
          .handler((context, item) -> {
            gate.acquire();
            return item;
          })
          .start();
      try {
        client.job("served-first").items(List.of("a")).submit();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(gate::hasQueuedThreads);
        client.job("served-second").items(List.of("a")).submit();
        client.job("unmatched").items(List.of("a")).submit();
        monitor.start();

        awaitRounds(() -> {
          assertThat(line("unmatched")).endsWith("no worker is running.");
          assertThat(line("served-second")).isEqualTo("Waiting 0/1");
          assertThat(headings()).containsExactly("Need attention (1)", "Open (2)");
          assertThat(job.gleaner("status served-second").err()).doesNotContain("no worker");
        });
        assertThat(metrics())
            .contains(
                "gleaner_job_standstill{cause=\"NoWorker\",job_name=\"served-second\"} 0.0",
                "gleaner_job_standstill{cause=\"NoWorker\",job_name=\"unmatched\"} 1.0");
      } finally {
        gate.release(2);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--refresh -- cat {}",
        "--update -- cat {}",
        "--update --discard-results -- cat {}",
        "--when-newer {} --output {}.copy -- cp {} {output}"
      })
  void aRunThatFindsNothingNewMovesTheEnd(String options) throws IOException {
    Path item = Files.writeString(home.resolve("item"), "text");
    Path list = Files.writeString(home.resolve("list"), item + "\n");
    String night = "run --job j -p1 -a %s %s".formatted(list, options);
    assertSucceeds(night);

    assertMovesTheEnd(night);
  }

  @ParameterizedTest
  @CsvSource({"--update, {}", "--update, {#}", "--update --discard-results, {}"})
  void aFillThatFindsNothingNewMovesTheEnd(String options, String argument) {
    String night = "fill --job j %s ::: a".formatted(options);
    assertSucceeds(night);
    assertThat(job.worker("--", "echo", argument).code()).isZero();

    assertMovesTheEnd(night);
    assertMovesTheEnd(night);
  }

  @Test
  void aRepeatedFillThatLooksForNothingNewLeavesTheEnd() {
    assertSucceeds("fill --job j ::: a");
    assertThat(job.worker("--", "echo").code()).isZero();
    long end = endedAt();

    assertSucceeds("fill --job j ::: a");

    assertThat(endedAt()).isEqualTo(end);
  }

  @Test
  void aKeyOfTheWrongTypeIsSkipped() {
    assertSucceeds("fill --job j ::: a");
    assertSucceeds("fill --job replaced ::: a");
    redis.tell("SET gleaner:{x}:job text");
    monitor.start();
    assertThat(list("").problem()).isEmpty();

    redis.tell("SET gleaner:{replaced}:job text");
    awaitRounds(() ->
        assertThat(list("").sections())
            .flatExtracting(JobSection::rows)
            .extracting(JobRow::name)
            .containsExactly("j"));
    assertThat(said.toString(StandardCharsets.UTF_8)).doesNotContain("is not available");
    assertThat(job.gleaner("status --servers").out()).contains("0/1");
  }

  @Test
  void anOutageIsShownAndOutlasted() {
    failAtLastItem();
    redis.kill();
    monitor.start();
    assertThat(list("").problem()).contains("cannot be reached");
    redis.startAgain();
    awaitRounds(() -> assertThat(list("").problem()).isEmpty());
    assertThat(page.look("j")).isInstanceOf(OfJob.class);

    redis.kill();
    monitor.refresh();
    assertThat(list("").problem()).contains("Redis", "This list is");
    assertThat(metrics())
        .contains(
            "gleaner_monitor_server_up{server=\"ledger\"} 0.0",
            "gleaner_job_phase{job_name=\"j\",phase=\"Failed\"} 1.0");
    assertThatThrownBy(() -> page.look("j")).hasMessageContaining("Redis");
    assertThatThrownBy(() -> page.act("j", "retry", -1)).hasMessageContaining("Redis");

    redis.startAgain();
    awaitRounds(() -> assertThat(metrics()).contains("{server=\"ledger\"} 1.0"));
    assertThat(page.look("j")).isInstanceOf(OfJob.class);
    assertThat(said.toString(StandardCharsets.UTF_8).lines())
        .filteredOn(line -> line.contains("is not available"))
        .hasSize(2);
  }

  @Test
  void aJobsPageOpensWhileRedisRefusesWrites() {
    assertThat(job.gleaner("fill --job j ::: a").code()).isZero();
    redis.tell("CONFIG SET maxmemory 100000");
    monitor.start();

    assertThat(page.look("j")).isInstanceOf(OfJob.class);
    awaitRounds(() -> assertThat(line("j")).endsWith("Redis is out of memory."));
  }

  @Test
  void aResultThatDoesNotFitIntoRedisIsExplainedAlthoughRedisIsBelowItsLimit() {
    assertThat(job.gleaner("fill --job j ::: a").code()).isZero();
    monitor.start();
    Path go = home.resolve("go");
    String handler =
        "until [ -e %s ]; do sleep 0.1; done; head -c 900000 /dev/urandom".formatted(go);
    var worker =
        CompletableFuture.supplyAsync(
            () -> job.worker("--", "sh", "-c", handler),
            task -> DaemonThreads.start("worker", task));
    awaitRounds(() -> assertThat(servers.read("j").orElseThrow().running()).isOne());
    redis.tell("CONFIG SET maxmemory " + (info("used_memory") + 600_000));
    assertThat(go.toFile().mkdir()).isTrue();

    awaitRounds(() -> assertThat(line("j")).endsWith("Redis is out of memory."));
    assertThat(job.gleaner("status j").err()).contains("Redis is out of memory");
    redis.tell("CONFIG SET maxmemory 0");
    assertThat(worker.join().code()).isZero();
  }

  @Test
  void aJobOfAnotherVersionIsListedAndLeftAsItIs() {
    assertThat(job.gleaner("fill --job j ::: a").code()).isZero();
    redis.tell("HSET gleaner:{j}:job layout 7");
    redis.tell("HSET gleaner:{damaged}:job uid u layout 8 phase ACTIVE spec x");
    long writes = writes();
    monitor.start();

    assertThat(line("j")).contains("0/1");
    assertThat(line("damaged")).isNotEmpty();
    assertThatThrownBy(() -> page.act("j", "suspend", -1)).hasMessageContaining("upgrades no Job");
    assertThat(writes()).isEqualTo(writes);
  }

  @Test
  void theAdviceForAMissingWorkerFitsTheJobAndThePlace() {
    assertThat(job.gleaner("fill --job j ::: a").code()).isZero();
    assertThat(job.gleaner("status j").err()).contains("gleaner worker --job j");
    assertThat(job.with("GLEANER_COMPOSE_WORKERS", "4").gleaner("status j").err())
        .contains("docker compose up -d worker")
        .doesNotContain("gleaner worker");
    SharedJob inPod = job.with("GLEANER_POD_NAMESPACE", "team");
    assertThat(inPod.gleaner("status j").err())
        .contains("Standing workers")
        .doesNotContain("gleaner worker");
    assertThat(inPod.gleaner("suspend j").code()).isZero();
    assertThat(inPod.gleaner("status j").err()).contains("run-in-cluster -n team gleaner resume j");

    SharedJob overlay = job.with("GLEANER_OVERLAY", "1").with("GLEANER_OVERLAY_NAMESPACE", "team");
    assertThat(overlay.gleaner("fill --job k ::: a").code()).isZero();
    assertThat(job.gleaner("status k").err())
        .contains("kubectl -n team get", "run-job")
        .doesNotContain("gleaner worker");
  }

  @Test
  void mistakesEndTheCommandWithCode2() throws IOException {
    Path key = Files.writeString(home.resolve("key"), "too-short\n");
    assertRefused(job.gleaner("monitor --ui-key-file " + key), "16 to 256 letters");
    assertRefused(job.gleaner("monitor --ui-key-file " + home.resolve("none")), "Cannot open");
    assertRefused(new SharedJob(Map.of()).gleaner("monitor"), "needs configured servers");

    redis.tell("ACL SETUSER default -scan");
    assertThatThrownBy(monitor::start).hasMessageContaining("grant it +scan");
  }

  private static void assertRefused(Outcome outcome, String words) {
    assertThat(outcome.err()).contains(words).doesNotContain("too-short");
    assertThat(outcome.code()).isEqualTo(2);
  }

  private void assertSucceeds(String line) {
    Outcome outcome = job.gleaner(line);
    assertThat(outcome.code()).as(outcome.err()).isZero();
  }

  private void assertMovesTheEnd(String night) {
    long before = endedAt();
    monitor.refresh();
    assertSucceeds(night);
    assertThat(endedAt()).isGreaterThan(before);
    String sample = "gleaner_job_end_timestamp_seconds{job_name=\"j\"} " + endedAt() / 1_000.0;
    awaitRounds(() -> assertThat(metrics()).contains(sample));
  }

  private long endedAt() {
    return servers.read("j").orElseThrow().endedAt();
  }

  private void failAtLastItem() {
    assertThat(job.gleaner("fill --job j --max-attempts 1 ::: a b").code()).isZero();
    String handler = "[ $0 = a ] || { echo no $0 >&2; exit 1; }";
    assertThat(job.worker("--", "sh", "-c", handler).code()).isEqualTo(3);
  }

  /** Returns the number of changes that Redis has made so far. */
  private long writes() {
    return info("rdb_changes_since_last_save");
  }

  private long info(String field) {
    String reply =
        redis.tell(
            "EVAL \"return tonumber(redis.call('INFO'):match('%s:(%%d+)'))\" 0".formatted(field));
    return Long.parseLong(reply.substring(1).strip());
  }

  private void awaitRounds(Runnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          monitor.refresh();
          assertion.run();
        });
  }

  private AllJobs list(String at) {
    return (AllJobs) page.look(at);
  }

  private List<String> headings() {
    return list("").sections().stream()
        .map(it -> "%s (%s)".formatted(it.heading(), it.count()))
        .toList();
  }

  /** Returns a Job's state, counts and reason, as the list has them. */
  private String line(String name) {
    JobRow row = row(name);
    return "%s %s/%s %s".formatted(row.status(), row.done(), row.total(), row.reason()).strip();
  }

  private JobRow row(String name) {
    return list("?" + name).sections().stream()
        .flatMap(section -> section.rows().stream())
        .filter(row -> row.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private String metrics() {
    return new MonitorMetrics().of(monitor.snapshot(), System.currentTimeMillis());
  }
}
