package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.redis.InstalledRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code fill --follow} beside workers that are started separately. */
@Timeout(120)
class FillFollowIT {
  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final StringBuilder err = new StringBuilder();

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void theErrorsOfWorkersAreShownAndAnotherWorkerIsAwaited() {
    CompletableFuture<Integer> following = SharedJob.inBackground(this::follow);

    assertThat(worker("--", "ecko")).isEqualTo(2);
    assertThat(worker("--brokr=amqp://me:secret@127.0.0.1", "--", "true")).isEqualTo(2);
    assertThat(worker("--", "true")).isZero();

    assertThat(following.join()).isZero();
    assertThat(said())
        .contains("there is no command ecko", "--brokr")
        .doesNotContain("secret", "already");
    assertThat(follow()).isZero();
    assertThat(said()).contains("nothing ran, because job j had already ended");
  }

  @Test
  void workThatAnOutageDiscardsIsReportedAfterIt() {
    Path started = home.resolve("started");
    String script = "test -e $0 || { echo $$ >$0; exec sleep 600; }";
    CompletableFuture<Integer> following = SharedJob.inBackground(this::follow);
    CompletableFuture<Integer> working =
        SharedJob.inBackground(() -> worker("--", "sh", "-c", script, started.toString(), "{}"));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> started.toFile().length() > 0);

    redis.kill();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ProcessHandle.of(Long.parseLong(Files.readString(started).strip())).isEmpty());
    redis.startAgain();

    assertThat(following.join()).isZero();
    assertThat(working.join()).isZero();
    assertThat(said())
        .contains("discarded the work on item 1", "its lease has ended", "--max-lease");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --take-over"})
  void aReaderThatFollowsAnUnsealedJobLeavesTheLeadToTheNextFill(String option) {
    SharedJob job = SharedJob.on(redis, home);
    assertThat(job.gleaner("fill --job=j --no-seal --chunk=0 ::: a").code()).isZero();
    // This makes the reader's log the place where the results are collected.
    job.gleaner("results j --take-over");
    CompletableFuture<SharedJob.Outcome> reading =
        SharedJob.inBackground(() -> job.gleaner("results j --follow" + option));
    CompletableFuture<Integer> working = SharedJob.inBackground(() -> worker("--", "echo", "{}"));
    Awaitility.await().until(() -> job.gleaner("results j").out().equals("a\n"));
    Awaitility.await().until(() -> redis.tell("LLEN gleaner:{j}:results").strip().equals(":0"));

    SharedJob.Outcome filled = job.gleaner("fill --job=j --chunk=0 ::: a b");

    assertThat(filled.code()).as(filled.err()).isZero();
    assertThat(working.join()).isZero();
    assertThat(reading.join().code()).isZero();
    assertThat(reading.join().out()).isEqualTo("a\nb\n");
  }

  private int follow() {
    SharedJob.Outcome outcome =
        SharedJob.on(redis, home).gleaner("fill --job=j --follow --lease=3s --chunk=0 ::: a");
    err.append(outcome.err());
    return outcome.code();
  }

  private int worker(String... words) {
    return SharedJob.on(redis, home).worker(words).code();
  }

  private String said() {
    return err.toString();
  }
}
