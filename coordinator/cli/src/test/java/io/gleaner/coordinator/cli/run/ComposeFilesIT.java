package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.config.QuotedWords;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.redis.InstalledRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that compose's coordinator notices when the files of finished items have changed. */
@Timeout(120)
class ComposeFilesIT {
  private static final String STALE = "out of date";

  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private String workerOptions = "";
  private String command = "";

  @BeforeEach
  void writeFiles() throws IOException {
    write("a", "first");
    write("b", "second");
    write("list", "a\nb");
    command = "cat HOME/{}";
  }

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void aChangedInputEndsWithTwoUntilTheJobIsRedone() throws IOException {
    assertThat(current("--update").out()).isEqualTo("first\nsecond\n");
    current("--update");
    write("a", "edited again");
    write("c", "third");
    write("list", "a\nb\nc");

    Outcome stale = stale("--update", "its file HOME/a has changed");

    assertThat(stale.out()).contains("third");
    assertThat(stale.err()).contains("--redo-all in FILL_OPTIONS", "--new-command in FILL_OPTIONS");
    stale("--update", "its file HOME/a has changed");
    assertThat(current("--update --redo-all").out()).contains("edited again");
    current("--update");
  }

  @Test
  void anAcceptedChangeIsReportedOnlyIfTheFileChangesAgain() throws IOException {
    current("--update");
    write("a", "edited");

    assertThat(current("--update --new-command").out()).contains("first");
    current("--update");
    write("a", "edited again");
    stale("--update", "its file HOME/a has changed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--results HOME/results.jsonl", "--results HOME/results.csv"})
  void aRepeatWithoutAnUpdateNoticesTheChangeToo(String options) throws IOException {
    current(options);
    current(options);
    write("b", "edited");

    stale(options, "its file HOME/b has changed");
  }

  @Test
  void aResultThatWasMadeWhileNoCoordinatorRanIsComparedToo() throws IOException {
    write("list", "a");
    current("--update");
    write("list", "a\nb");
    SharedJob alone = SharedJob.on(redis, home.resolve("state"));
    assertThat(alone.gleaner(inHome("fill --job=j --update --items HOME/list")).code()).isZero();
    assertThat(alone.worker("cat", inHome("HOME/{}")).code()).isZero();
    Files.setLastModifiedTime(home.resolve("b"), FileTime.from(Instant.now().plusSeconds(1)));

    stale("--update", "its file HOME/b has changed");
  }

  @Test
  void aFailedItemDecidesTheExitCodeButDoesNotHideTheChange() throws IOException {
    current("--update");
    write("a", "edited");
    write("list", "a\nmissing");

    Outcome outcome = start("--update --max-attempts 1");

    assertThat(outcome.code()).as(outcome.err()).isEqualTo(3);
    assertThat(outcome.err()).contains(inHome("its file HOME/a has changed"));
  }

  @Test
  void anItemCountsOnlyWhileItIsOnTheList() throws IOException {
    current("--update");
    write("a", "edited");
    write("list", "b");
    current("--update");

    write("list", "a\nb");
    stale("--update", "its file HOME/a has changed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sed -i s/s/S/ HOME/{}", "gzip HOME/{}", "echo {} >>HOME/seen.txt"})
  void whatTheCommandItselfChangesIsNotReported(String line) {
    command = line;
    current("--update");
    current("--update");
  }

  @Test
  void aFileThatAColumnNamesIsCompared() throws IOException {
    write("table.csv", "id,file\n1,a\n2,b");
    command = "cat HOME/{file} | sort";
    current("--update --csv HOME/table.csv");
    write("b", "edited");

    stale("--update --csv HOME/table.csv", "its file HOME/b has changed");
  }

  @Test
  void aFileThatAFieldOfAnObjectNamesIsCompared() throws IOException {
    write("list", "{\"file\":\"a\"}");
    command = "cat HOME/{file}";
    current("--update");
    write("a", "edited");

    stale("--update", "its file HOME/a has changed");
  }

  @Test
  void aMissingOutputIsReported() throws IOException {
    workerOptions = "--quiet --orphan-timeout 1m --output HOME/out/{}";
    command = "cp HOME/{} {output}";
    current("--update");
    current("--update");
    Files.delete(home.resolve("out/a"));

    stale("--update", "HOME/out/a is missing");
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(home.resolve(name), text + "\n");
  }

  private Outcome current(String options) {
    Outcome outcome = start(options);
    assertThat(outcome.code()).as(outcome.err()).isZero();
    assertThat(outcome.err()).doesNotContain(STALE);
    return outcome;
  }

  private Outcome stale(String options, String reason) {
    Outcome outcome = start(options);
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(2);
    assertThat(outcome.err()).containsOnlyOnce(STALE).contains(inHome(reason));
    return outcome;
  }

  /** Starts a worker and a coordinator as compose does, and returns the coordinator's outcome. */
  private Outcome start(String options) {
    SharedJob compose =
        SharedJob.on(redis, home.resolve("state"))
            .with("GLEANER_COMPOSE_WORKERS", "1")
            .with("GLEANER_COMPOSE_FILL_OPTIONS", inHome(options))
            .with("GLEANER_COMPOSE_WORKER_OPTIONS", inHome(workerOptions))
            .with("GLEANER_COMPOSE_COMMAND", inHome(command));
    QuotedWords split = QuotedWords.of(inHome(command));
    List<String> words = new ArrayList<>(QuotedWords.of(inHome(workerOptions)).words());
    words.add("--");
    words.addAll(split.operator().isPresent() ? List.of(inHome(command)) : split.words());
    CompletableFuture<Outcome> working =
        SharedJob.inBackground(() -> compose.worker(words.toArray(String[]::new)));
    Outcome outcome =
        compose.gleaner(inHome("fill --job=j --follow --items HOME/list " + options).strip());
    assertThat(working.join().code()).as(working.join().err()).isIn(0, outcome.code());
    return outcome;
  }

  private String inHome(String text) {
    return text.replace("HOME", home.toString());
  }
}
