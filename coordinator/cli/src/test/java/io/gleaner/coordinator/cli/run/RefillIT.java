package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code fill} for a name that already has a Job. */
@Timeout(120)
class RefillIT {
  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private SharedJob job;

  @BeforeEach
  void nameJob() {
    job = SharedJob.on(redis, home);
  }

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void aFirstUpdateThatWasCutOffIsCompletedWhileItsWorkerLives() {
    CompletableFuture<Outcome> working = SharedJob.inBackground(() -> job.worker("--", "echo"));
    assertThat(job.gleaner("fill --job=j --update --chunk=0", cutOffAfter("a\nb\n")).code())
        .isNotZero();
    await(it -> it.done() == 2);

    Outcome reordered = job.gleaner("fill --job=j --update --chunk=0", pipe("b\na\nc\n"));
    assertThat(reordered.code()).isEqualTo(2);
    assertThat(reordered.err()).contains("not sealed", "gleaner cancel j").doesNotContain("wait j");

    Outcome repeated = job.gleaner("fill --job=j --update --chunk=0", pipe("a\nb\nc\n"));
    assertThat(repeated.code()).as(repeated.err()).isZero();
    assertThat(working.join().code()).isZero();
    assertThat(results()).containsExactly("a", "b", "c");
  }

  @Test
  void scaleSetsARateThatHoldsUntilTheNextFill() {
    fill("::: a b c");

    assertThat(job.gleaner("scale j --rate=1/h").err()).contains("job j is limited to 1/h.");
    assertThat(job.gleaner("status j").out()).contains("at most 1/h");
    assertThat(fill("::: a b c")).contains("--rate from 1/h to none");

    assertThat(job.gleaner("scale j --rate=1/h").code()).isZero();
    CompletableFuture<Outcome> working = SharedJob.inBackground(() -> job.worker("--", "echo"));
    await(it -> it.done() == 1);
    assertThat(job.gleaner("scale j --rate=none").err()).contains("job j has no rate limit.");
    assertThat(working.join().code()).isZero();

    Outcome late = job.gleaner("scale j --rate=5/s");
    assertThat(late.code()).isEqualTo(1);
    assertThat(late.err()).contains("has ended");
  }

  @Test
  void missingKeepsTheSettingsThatItIsNotGiven() {
    fill(
        "--rate=100/m --max-attempts=7 --retry-delay=2m --on-exit=9=Ignore --max-failed-items=4"
            + " --tolerate-failed-items=2 --active-deadline=1h --max-waiting-results=1m --lease=20s"
            + " --longest-first={} ::: 1 2");
    LedgerSpec first = summary().spec();

    assertThat(fill("--missing ::: 1 2")).doesNotContain("changes");
    assertThat(summary().spec()).isEqualTo(first);

    assertThat(fill("--missing --rate=5/s ::: 1 2")).contains("--rate from 100/m to 5/s.");
    assertThat(summary().spec().withStepMicros(first.stepMicros())).isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--quiet", "--update", "--redo-all"})
  void anyOtherFillReportsTheSettingsThatItChanges(String option) {
    assertThat(fill("--rate=1/s --max-attempts=7 ::: a")).doesNotContain("changes");

    assertThat(fill(option + " ::: a"))
        .contains("--max-attempts from 7 to 3", "--rate from 1/s to none");
    assertThat(fill(option + " ::: a")).doesNotContain("changes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--update", "--redo-all"})
  void aSuspensionOutlastsTheJobThatIsReplaced(String option) {
    fill("::: a");
    assertThat(job.gleaner("suspend j").code()).isZero();

    assertThat(fill(option + " ::: a b")).contains("is suspended", "gleaner resume j");
    assertThat(summary().view().suspended()).isTrue();

    assertThat(job.gleaner("resume j").code()).isZero();
    assertThat(fill(option + " ::: a b c")).doesNotContain("suspended");
    assertThat(job.worker("--", "echo").code()).isZero();
    assertThat(results()).containsExactly("a", "b", "c");
  }

  @Test
  void aFillOfAJobThatHasEndedSaysThatNothingRan() {
    assertThat(fill("::: a")).doesNotContain("nothing ran");
    assertThat(job.worker("--", "echo").code()).isZero();

    assertThat(fill("--quiet ::: a")).contains("nothing ran", "add --redo-all");
    assertThat(fill("--follow ::: a")).containsOnlyOnce("nothing ran");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--redo-all", "--redo-all --update"})
  void aRedoRunsTheSameItemsEveryNight(String options) throws IOException {
    Path file = home.resolve("out.jsonl");
    for (String night : List.of("monday", "tuesday")) {
      Outcome filled = job.gleaner("fill --job=j " + options, pipe("a\nb\n"));
      assertThat(filled.code()).as(filled.err()).isZero();
      assertThat(job.worker("--", "echo", night).code()).isZero();
      Outcome read = job.gleaner("results j --follow --results=" + file);
      assertThat(read.code()).as(read.err()).isZero();
      assertThat(read.err()).doesNotContain("another command");
      assertThat(Files.readAllLines(file)).hasSize(2).allMatch(line -> line.contains(night));
    }
    assertThat(home.resolve(".out.jsonl.replaced")).content().contains("monday a", "monday b");
    assertThat(home.resolve("gleaner/jobs/j/saved-results/1.jsonl"))
        .content()
        .contains("monday a", "monday b");

    assertThat(job.gleaner("fill --job=j " + options, pipe("")).err()).contains("input is empty");
    assertThat(results()).containsExactly("tuesday a", "tuesday b");
  }

  @Test
  void aWorkerOfComposeAwaitsTheRedoOfItsCoordinator() throws IOException {
    Path file = home.resolve("out.jsonl");
    SharedJob compose = job.with("GLEANER_COMPOSE_FILL_OPTIONS", "--redo-all");
    for (String night : List.of("monday", "tuesday")) {
      StringWriter log = new StringWriter();
      CompletableFuture<Outcome> working =
          SharedJob.inBackground(() -> compose.worker(log, "--", "echo", night));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> log.toString().contains("Waiting"));

      fill("--redo-all --follow --results=" + file + " ::: a");

      assertThat(working.join().code()).isZero();
      assertThat(Files.readAllLines(file)).singleElement().asString().contains(night);
    }
  }

  @Test
  void aRedoContinuesItselfAndRefusesOnlyAnotherJobWithWorkers() {
    fill("--no-seal ::: a");
    CompletableFuture<Outcome> working = SharedJob.inBackground(() -> job.worker("--", "echo"));
    await(it -> it.done() == 1);
    Outcome refused = job.gleaner("fill --job=j --redo-all ::: a");
    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("gleaner cancel j");
    assertThat(job.gleaner("cancel j").code()).isZero();
    assertThat(working.join().code()).isEqualTo(3);

    fill("--redo-all --rate=1/h ::: a b");
    working = SharedJob.inBackground(() -> job.worker("--", "echo", "again"));
    await(it -> it.done() == 1);
    String uid = summary().uid();
    assertThat(fill("--redo-all ::: a b")).contains("continues the redo");

    assertThat(working.join().code()).isZero();
    assertThat(summary().uid()).isEqualTo(uid);
    assertThat(results()).containsExactly("again a", "again b");
  }

  @Test
  void aRedoWhoseFollowerHasFailedIsDeliveredBeforeTheNextOneStarts() throws IOException {
    fill("--redo-all ::: a");
    Path foreign = Files.writeString(home.resolve("notes.txt"), "mine\n");
    assertThat(
            job.gleaner("fill --job=j --redo-all --follow --results=" + foreign + " ::: a").code())
        .isEqualTo(2);
    assertThat(foreign).hasContent("mine");
    assertThat(job.worker("--", "echo").code()).isZero();

    Outcome repeated = job.gleaner("fill --job=j --redo-all --follow ::: a");
    assertThat(repeated.out()).isEqualTo("a\n");
    assertThat(repeated.err()).contains("continues the redo");

    assertThat(fill("--redo-all ::: a")).contains("starts anew");
    assertThat(summary().done()).isZero();
  }

  @Test
  void aRedoWhoseResultsAnotherCommandHasDeliveredIsFinished() throws IOException {
    Path foreign = Files.writeString(home.resolve("notes.txt"), "mine\n");
    fill("--redo-all ::: a");
    assertThat(job.gleaner("fill --job=j --follow --results=" + foreign + " ::: a").code())
        .isEqualTo(2);
    assertThat(job.worker("--", "echo").code()).isZero();
    assertThat(job.gleaner("results j --follow").out()).isEqualTo("a\n");
    String first = summary().uid();

    CompletableFuture<Outcome> next =
        SharedJob.inBackground(() -> job.gleaner("fill --job=j --redo-all --follow ::: a"));

    await(it -> !it.uid().equals(first));
    assertThat(job.worker("--", "echo", "next").code()).isZero();
    assertThat(next.join().out()).isEqualTo("next a\n");
  }

  @Test
  void aRedoThatARetryHasReopenedIsNotContinuedTheNextNight() {
    fill("--redo-all --max-attempts=1 ::: a b");
    assertThat(job.worker("--", "test", "a", "=").code()).isEqualTo(3);
    assertThat(job.gleaner("retry j").code()).isZero();

    assertThat(fill("--redo-all --max-attempts=1 ::: a b")).contains("starts anew");
    assertThat(summary().done()).isZero();
  }

  /** Fills the Job successfully, and returns what the command has said. */
  private String fill(String arguments) {
    Outcome outcome = job.gleaner("fill --job=j " + arguments);
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome.err();
  }

  private Stream<String> results() {
    return job.gleaner("results j -k").out().lines();
  }

  private JobSnapshot summary() {
    try (RedisLedger ledger = RedisLedgers.connect(redis.uri(), "j", "test")) {
      return ledger.summary().orElseThrow();
    }
  }

  private void await(Predicate<JobSnapshot> condition) {
    // There is no Job while a redo replaces it.
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(this::summary, condition);
  }

  private static InputStream pipe(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  /** Returns a pipe that fails once the items of the text have been done. */
  private InputStream cutOffAfter(String text) {
    return new SequenceInputStream(
        pipe(text),
        new InputStream() {
          @Override
          public int read() throws IOException {
            await(it -> it.done() == text.lines().count());
            throw new IOException("the writer was killed");
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            return read();
          }
        });
  }
}
