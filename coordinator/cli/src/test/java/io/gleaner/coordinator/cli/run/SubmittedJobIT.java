package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.ledger.redis.InstalledRedis;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command line sees and controls a Job that a program has submitted. */
@Timeout(120)
class SubmittedJobIT {
  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final GleanerClient client = Gleaner.connect(redis.uri(), redis.uri());

  @AfterEach
  void stop() {
    try (redis) {
      client.close();
    }
  }

  private Outcome gleaner(String line) {
    return SharedJob.on(redis, home).gleaner(line);
  }

  @Test
  void commandsThatWouldSealRefillOrReplaceItNameDelete() {
    Job job = client.job("j").items(List.of("a")).submit();

    for (String line :
        List.of(
            "seal j",
            "fill --job j ::: b",
            "fill --job j --update ::: b",
            "fill --job j --redo-all ::: b",
            "fill --job j --missing ::: a",
            "run --job j -- echo ::: b",
            "run --job j --refresh -- echo ::: b",
            "run --job j --refresh --dry-run -- echo ::: b")) {
      Outcome refused = gleaner(line);
      assertThat(refused.err()).as(line).contains("was submitted", "gleaner delete j");
      assertThat(refused.code()).as(line).isEqualTo(2);
    }
    Outcome forPython = gleaner("status " + ClientEvents.OPTION + " j --output=json");
    assertThat(forPython.err()).contains("gleaner delete j");
    assertThat(forPython.code()).isEqualTo(1);
    assertThat(job.summary().total()).hasValue(1);
  }

  @Test
  void anOrdinaryWorkerRunsItAndARetryWorksAfterItsQueuesAreGone() {
    Job job = client.job("j").items(List.of("a", "b")).maxAttempts(1).submit();
    assertThat(gleaner("status j").err()).contains("a worker whose pattern matches");
    assertThat(gleaner("status --servers").out()).contains("Waiting");
    assertThat(gleaner("suspend j").err() + gleaner("resume j").err()).doesNotContain("--stay");
    assertThat(SharedJob.on(redis, home).worker("--", "test", "{}", "=", "a").code()).isEqualTo(3);
    try (RunningWorker upkeep = client.worker("j").handler((context, item) -> item).start()) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> redis.tell("ZCARD gleaner:{submitted:index}:due").contains("0"));
    }
    assertThat(gleaner("status j").code()).isZero();
    assertThat(gleaner("dead-letters j").out()).contains("b");

    assertThat(gleaner("retry j").err()).contains("1 item put back");
    try (RunningWorker worker = client.worker("j").handler((context, item) -> item).start()) {
      assertThat(gleaner("wait j").code()).isZero();
    }

    assertThat(job.summary().state()).isEqualTo(JobSummary.State.COMPLETE);
    assertThat(gleaner("status --servers").out()).contains("j ");
    assertThat(gleaner("delete j").code()).isZero();
    assertThat(redis.tell("KEYS gleaner:{queue:*")).doesNotContain(":items");
    assertThat(client.jobs("*")).isEmpty();
  }

  @Test
  void deleteMakesRoomInAFullRedisForAnyKindOfJob() {
    client.job("j").items(List.of("a")).submit();
    assertThat(gleaner("fill --job filled ::: a").code()).isZero();
    assertThat(redis.tell("CONFIG SET maxmemory 1")).isEqualTo("+OK");

    assertThat(gleaner("delete j filled").code()).isZero();

    assertThat(redis.tell("EXISTS gleaner:{j}:job gleaner:{filled}:job")).isEqualTo(":0");
  }

  @Test
  void deletingItWhileItRunsNeedsACancelOrForce() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    var _ =
        client
            .worker("*")
            .handler((context, item) -> {
              running.countDown();
              new CountDownLatch(1).await();
              return item;
            })
            .start();
    client.job("j").items(List.of("a")).submit();
    running.await();

    assertThat(gleaner("delete j").err()).contains("gleaner cancel j");
    assertThat(gleaner("delete j --force").code()).isZero();

    assertThat(client.find("j")).isEmpty();
  }
}
