package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.process.DaemonThreads;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code fill --follow} beside workers that are started separately. */
@Timeout(120)
class FillFollowIT {
  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void theErrorsOfWorkersAreShownAndAnotherWorkerIsAwaited() {
    CompletableFuture<Integer> following = inBackground(this::follow);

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
    CompletableFuture<Integer> following = inBackground(this::follow);
    CompletableFuture<Integer> working =
        inBackground(() -> worker("--", "sh", "-c", script, started.toString(), "{}"));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> started.toFile().length() > 0);

    redis.kill();
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ProcessHandle.of(Long.parseLong(Files.readString(started).strip())).isEmpty());
    redis.startAgain();

    assertThat(following.join()).isZero();
    assertThat(working.join()).isZero();
    assertThat(said()).contains("discarded the work on item 1", "its lease has ended");
  }

  private static CompletableFuture<Integer> inBackground(Supplier<Integer> command) {
    return CompletableFuture.supplyAsync(command, task -> DaemonThreads.start("command", task));
  }

  private int follow() {
    CliContext context =
        new CliContext(
            env(),
            InputStream.nullInputStream(),
            new ByteArrayOutputStream(),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return GleanerMain.run(
        new String[] {"fill", "--job=j", "--follow", "--lease=3s", "--chunk=0", ":::", "a"},
        context);
  }

  private int worker(String... words) {
    return WorkerMain.commandLine(env(), new PrintWriter(new StringWriter()))
        .execute(
            Stream.concat(Stream.of("--job=j", "--await-servers=1m"), Stream.of(words))
                .toArray(String[]::new));
  }

  private Map<String, String> env() {
    String uri = redis.uri().toString();
    return Map.of("XDG_STATE_HOME", home.toString(), "GLEANER_BROKER", uri, "GLEANER_LEDGER", uri);
  }

  private String said() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
