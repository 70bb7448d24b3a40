package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.redis.InstalledRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a Job with separate workers knows what has made its results. */
@Timeout(120)
class ProvenanceIT {

  private static final String NOTICE = "another command";

  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private SharedJob job;

  @BeforeEach
  void connect() {
    job = SharedJob.on(redis, home);
  }

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void aCorrectedCommandOnACompleteJobIsReportedUntilItIsAccepted() {
    quiet(job.gleaner("fill --job=j ::: a"));
    quiet(job.worker("echo", "old"));

    reported(job.worker("echo", "new"));
    for (String line : List.of("results j", "wait j", "status j", "fill --job=j --follow ::: a")) {
      Outcome outcome = job.gleaner(line);
      reported(outcome, line.startsWith("status") ? 0 : 2);
      assertThat(outcome.err()).contains("gleaner fill --job j --new-command", "with --redo-all");
    }

    assertThat(job.gleaner("results j").out()).isEqualTo("old a\n");
    quiet(job.gleaner("fill --job=j --new-command ::: a"));
    quiet(job.gleaner("results j"));
    reported(job.worker("echo", "third"));
    quiet(job.worker("echo", "new"));
    quiet(job.gleaner("results j"));
  }

  @Test
  void mixedResultsStayKnownAcrossUpdatesRestartsAndStateFolders() {
    quiet(job.gleaner("fill --job=j --lease=3s --update ::: a"));
    quiet(job.worker("echo", "old"));
    quiet(job.gleaner("fill --job=j --lease=3s --update ::: a b"));
    reported(job.worker("echo", "new"));
    redis.kill();
    redis.startAgain();

    SharedJob elsewhere = SharedJob.on(redis, home.resolve("other"));
    assertThat(elsewhere.gleaner("fill --job=j --update ::: a b").err()).contains("has 2 items");

    reported(job.worker("echo", "old"));
    Outcome waited = SharedJob.on(redis, home.resolve("third")).gleaner("wait j");
    reported(waited, 2);
    assertThat(waited.err()).contains("is complete: 2 done");
  }

  @Test
  void aChangeCanBeAcceptedBeforeItsFirstWorkerStarts() {
    quiet(job.gleaner("fill --job=j ::: a"));
    quiet(job.worker("echo", "old"));
    reported(job.worker("echo", "tried"));
    quiet(job.gleaner("fill --job=j --update --new-command ::: a b"));
    quiet(job.worker("echo", "new"));
    quiet(job.gleaner("results j"));
    reported(job.worker("echo", "old"));
  }

  @Test
  void anEditUnderARunningWorkerStaysKnownAfterItIsUndone() throws IOException {
    String text = "sed -i s/old/new/ $1; echo old";
    Path script = Files.writeString(home.resolve("script.sh"), text);
    quiet(job.gleaner("fill --job=j ::: " + script));
    reported(job.worker("sh", script.toString()));

    Files.writeString(script, text);
    reported(job.worker("sh", script.toString()));
  }

  @Test
  void aFailureComesBeforeMixedResultsAndNamesTheWayOn() {
    quiet(job.gleaner("fill --job=j --update ::: a"));
    assertThat(job.worker("--quiet", "echo", "old").err()).isEmpty();
    assertThat(job.worker("--quiet", "echo", "old").err()).isEmpty();
    quiet(job.gleaner("fill --job=j --update --max-attempts=1 ::: a b"));
    assertThat(job.gleaner("results j").code()).isOne();

    for (Outcome outcome :
        List.of(job.worker("--quiet", "false"), job.worker("false"), job.gleaner("results j"))) {
      reported(outcome, 3);
      assertThat(outcome.err())
          .containsPattern("1 item (has )?failed")
          .contains("gleaner dead-letters j", "gleaner retry j")
          .doesNotContain("--stay");
    }
  }

  @Test
  void aJobWithoutResultsNeedsNoChoice() {
    quiet(job.gleaner("fill --job=j --discard-results ::: a"));
    quiet(job.worker("echo", "old"));
    reported(job.worker("echo", "new"));

    reported(job.gleaner("wait j"));
  }

  @Test
  void aCommandThatHasMadeNoResultIsForgotten() {
    quiet(job.gleaner("fill --job=j --max-attempts=1 ::: a"));
    assertThat(job.worker("false").code()).isEqualTo(3);
    quiet(job.gleaner("fill --job=j --update ::: a"));
    quiet(job.worker("echo"));
    quiet(job.gleaner("results j"));
  }

  @Test
  void aRunComparesSeparateWorkersWithItsOwnCommand() {
    String run = "run --job=j --refresh -p 1 %s echo new ::: a";
    quiet(job.gleaner(run.formatted("--")));
    quiet(job.worker("-c", "3", "--item-timeout=1m", "echo", "new"));
    reported(job.worker("echo", "old"));
    reported(job.gleaner(run.formatted("--")));
    quiet(job.gleaner(run.formatted("--new-command --")));
    reported(job.worker("echo", "old"));
    quiet(job.gleaner(run.formatted("--redo-all --")));
  }

  @Test
  void aCoordinatorHearsFromTheWorkersThatStartWithIt() {
    quiet(startTogether("--update", "one"));
    Outcome repeated = startTogether("--update", "one");
    quiet(repeated);
    assertThat(repeated.err()).contains("is complete: 1 done").doesNotContain("run again");

    Outcome changed = startTogether("--update", "two");
    reported(changed, 2);
    assertThat(changed.err())
        .contains("--new-command in FILL_OPTIONS", "--redo-all in FILL_OPTIONS")
        .doesNotContain("--job");

    quiet(startTogether("--update --new-command", "three"));
    quiet(startTogether("--update", "three"));
  }

  @ParameterizedTest
  @CsvSource({"GLEANER_COMPOSE_FOLDER, the folder", "GLEANER_OVERLAY_VARIABLES, the variables"})
  void anotherFolderOrOtherVariablesAreReportedButAnUpgradeIsNot(String variable, String words) {
    quiet(job.gleaner("fill --job=j --update ::: a"));
    quiet(job.worker("echo"));
    quiet(job.with(variable, "first").worker("echo"));
    quiet(job.gleaner("fill --job=j --update ::: a b"));
    quiet(job.worker("echo"));

    reported(job.with(variable, "second").worker("echo"));

    assertThat(job.gleaner("results j").err()).contains("The difference is in " + words);
    quiet(job.gleaner("fill --job=j --update --new-command ::: a b"));
    quiet(job.with(variable, "second").worker("echo"));
  }

  @Test
  void anUpdateWithTheSameListFollowsWorkersThatAreStillRunning() throws IOException {
    quiet(job.gleaner("fill --job=j --update ::: a"));
    String script = "cd $0; touch began; until [ -e go ]; do sleep 0.1; done";
    CompletableFuture<Outcome> working =
        SharedJob.inBackground(() -> job.worker("sh", "-c", script, home.toString()));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> Files.exists(home.resolve("began")));

    Outcome repeated = job.gleaner("fill --job=j --update ::: a");
    Files.createFile(home.resolve("go"));

    quiet(repeated);
    quiet(working.join());
  }

  @Test
  void numbersSurviveARepeatAndAreRefusedAfterAnotherList() {
    quiet(job.gleaner("fill --job=j --update --max-attempts=1 ::: a"));
    assertThat(job.worker("false", "{#}").code()).isEqualTo(3);
    quiet(job.gleaner("fill --job=j --update ::: a"));
    quiet(job.worker("echo", "{#}"));
    quiet(job.gleaner("fill --job=j --update ::: a b"));

    Outcome refused = job.worker("echo", "{#}");

    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("{#} would begin at 1 again");
    assertThat(job.gleaner("results j").out()).isEqualTo("1\n");
    quiet(job.gleaner("delete j"));
  }

  /** Starts a worker and a coordinator as compose does, and returns the coordinator's outcome. */
  private Outcome startTogether(String options, String image) {
    SharedJob compose =
        job.with("GLEANER_COMPOSE_WORKERS", "1")
            .with("GLEANER_COMPOSE_FILL_OPTIONS", options)
            .with("GLEANER_COMMAND_IMAGE", image);
    CompletableFuture<Outcome> working = SharedJob.inBackground(() -> compose.worker("echo"));
    Outcome outcome = compose.gleaner("fill --job=j --follow " + options + " ::: a");
    assertThat(working.join().code()).isZero();
    return outcome;
  }

  private static void quiet(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
    assertThat(outcome.err()).doesNotContain(NOTICE);
  }

  private static void reported(Outcome outcome) {
    reported(outcome, 0);
  }

  private static void reported(Outcome outcome, int code) {
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(code);
    assertThat(outcome.err()).containsOnlyOnce(NOTICE);
  }
}
