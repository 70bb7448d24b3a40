package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.api.JobBuilder;
import io.gleaner.api.JobException;
import io.gleaner.api.Result;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.RealBroker;
import io.gleaner.queue.amqp.UserQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes messages from a real RabbitMQ, in every state of a Job, and checks every refusal. */
@Timeout(180)
class FromQueueServersIT {
  @TempDir private Path home;
  private final UserQueue queue = UserQueue.declare(RealBroker.uri(), false, Map.of());
  private final InstalledRedis redis = InstalledRedis.start();
  private SharedJob job;
  private Path log;

  @BeforeEach
  void nameFiles() {
    job = SharedJob.on(redis, home).with("GLEANER_FROM_BROKER", queue.broker());
    log = home.resolve("j.messages.jsonl");
  }

  @AfterEach
  void stopServers() {
    try (queue) {
      redis.close();
    }
  }

  @Test
  void aFillTakesOneRoundAndFurtherOnesOnlyWithAnUpdate() throws IOException {
    queue.publish("a\n", "a");
    assertThat(ok(fill("")).err()).contains("took 2 messages", "Still waiting: 0.", "is sealed");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(log)))
        .isEqualTo("rw-------");
    queue.publish("a", "b");
    ok(fill(" --update"));
    assertThat(queue.waiting()).as("a sealed, unfinished Job takes nothing").isEqualTo(2);
    assertThat(work()).containsExactly("a", "a");

    assertThat(ok(fill("")).err()).contains("2 messages waiting", "add --update");
    assertThat(ok(fill(" --update")).err()).contains("round 2 took 2 messages");
    ok(fill(""));
    assertThat(work()).containsExactlyInAnyOrder("a", "b");

    queue.publish("c");
    ok(fill(" --redo-all"));
    assertThat(work()).containsExactlyInAnyOrder("a", "a", "a", "b");
    assertThat(queue.waiting()).isOne();
  }

  @Test
  void workersStartAtOnceAndACancelledJobGoesOnWithAnUpdate() {
    CompletableFuture<Outcome> filling = SharedJob.inBackground(() -> fill(" --until=end"));
    queue.publish("a");
    await(() -> job.gleaner("status j -o json").code() == 0 && queue.consumers() == 1);
    refused(job.gleaner("seal j"), "could drop messages");
    refused(job.gleaner("fill --job=j ::: x"), "takes its items from a queue");
    CompletableFuture<List<String>> working = SharedJob.inBackground(this::work);
    await(() -> job.gleaner("status j -o json").out().matches("(?s).*\"done\" ?: ?1\\b.*"));
    ok(job.gleaner("cancel j"));
    assertThat(filling.join().err()).contains("ended early because the Job had ended");
    assertThat(working.join()).containsExactly("a");

    queue.publish("b");
    assertThat(fill(" --follow").code()).isEqualTo(3);
    queue.publishEnd();
    ok(fill(" --update --until=end"));
    assertThat(work()).containsExactly("b");
  }

  @Test
  void aLaterRoundSaysWhatItWaitsForAndEndsAtTheDeadline() {
    queue.publish("a");
    ok(fill(""));
    assertThat(work()).containsExactly("a");
    queue.publish("b");

    assertThat(ok(fill(" --update --until=end --active-deadline=5s")).err())
        .contains("round 2 takes messages", "until an end message comes", "without --until")
        .contains("took 1 message ", "as long as the Job's deadline");
  }

  @Test
  void aRunFillsInTheFieldsOfMessagesAndFailsOneWithoutThem() {
    queue.publish("{\"id\":1}", "{\"order\":2}");

    Outcome outcome = run(" -- echo order={order}");

    assertThat(outcome.code()).as(outcome.err()).isEqualTo(3);
    assertThat(outcome.out()).isEqualTo("order=2\n");
    assertThat(outcome.err()).contains("no key for {order}");
  }

  @Test
  void aSecondFillerWaitsForTheFirstAndTakesNothing() {
    CompletableFuture<Outcome> first = SharedJob.inBackground(() -> fill(" --until=end"));
    await(() -> queue.consumers() == 1);
    CompletableFuture<Outcome> second = SharedJob.inBackground(() -> fill(" --until=end"));
    queue.publish("a");
    queue.publishEnd();

    ok(first.join());
    ok(second.join());
    assertThat(work()).containsExactly("a");
  }

  @Test
  void theMessagesOfAnInterruptedUpdateAreNeitherIgnoredNorLost() throws IOException {
    queue.publish("a");
    ok(fill(""));
    assertThat(work()).containsExactly("a");
    Files.writeString(
        log,
        "{\"event\":\"round\",\"queue\":\"q\"}\n{\"body\":\"b\"}\n{\"bo",
        StandardOpenOption.APPEND);
    queue.publish("c");

    refused(fill(""), "1 message that an interrupted update has taken");
    ok(fill(" --update"));
    assertThat(work()).containsExactlyInAnyOrder("b", "c");
  }

  @Test
  void aLogWithoutItsJobIsRefusedUntilItIsMovedOrRedone() throws IOException {
    queue.publish("a");
    ok(fill(""));
    ok(job.gleaner("delete j"));
    queue.publish("b");

    refused(fill(""), "move the log away");
    refused(fill(" --update"), "add --redo-all");
    assertThat(ok(run(" --redo-all -- echo")).out()).isEqualTo("a\n");
    ok(job.gleaner("delete j"));
    Files.move(log, home.resolve("old"));
    assertThat(ok(run(" -- echo")).out()).isEqualTo("b\n");
  }

  @Test
  void aWrongLogIsRefusedBeforeAnyMessageIsTaken() throws IOException {
    queue.publish("a", "b");
    ok(fill(""));
    assertThat(work()).hasSize(2);
    queue.publish("c");
    String whole = Files.readString(log);

    Files.delete(log);
    refused(fill(" --update"), "is missing");
    assertThat(log).doesNotExist();
    Files.writeString(log, whole.replaceFirst("\\{\"body\":\"b\".*\n", ""));
    refused(fill(" --update"), "is shorter");
    Files.writeString(log, whole.substring(0, whole.indexOf("{\"event\":\"end\"")));
    refused(fill(" --update"), "is shorter");
    Files.writeString(log, whole.replace("\"job\":\"j\"", "\"job\":\"other\""));
    refused(fill(" --update"), "belongs to Job other");
    Files.writeString(log, whole.replace("\"log\":\"", "\"log\":\"x"));
    refused(fill(" --update"), "also named j");
    assertThat(queue.waiting()).isOne();
  }

  @Test
  void aRefusalLeavesNeitherAJobNorALog() {
    queue.publish("a");
    refused(fill("no-such-" + queue.name(), ""), "There is no queue no-such-");
    refused(fill("gleaner.j", ""), "belong to Jobs");
    for (String option : List.of("-0", "--jsonl", "--colsep=,", "-N2", "--pipe", "--trim=lr")) {
      refused(fill(" " + option), "each message is one item");
    }
    refused(fill(" ::: a"), "not from both");
    refused(fill(" --no-seal"), "leave --no-seal out");
    refused(fill(" --until=soon"), "--until takes");
    refused(job.gleaner("fill --job=j --until=end ::: a"), "only with --from-queue");
    refused(job.gleaner("run --from-queue=q -- echo"), "add --job");
    refused(job.with("GLEANER_FROM_BROKER", "").gleaner(line("fill", "q")), "GLEANER_FROM_BROKER");
    refusedQueue(true, Map.of(), "would delete itself");
    refusedQueue(false, Map.of("x-expires", 600_000), "would delete itself");
    refusedQueue(
        false, Map.of("x-queue-type", "stream", "x-max-length-bytes", 1 << 20), "is a stream");
    assertThat(ok(run(" --dry-run -- echo")).err()).contains("takes no messages", ": 1.");

    assertThat(log).doesNotExist();
    assertThat(job.gleaner("status j").code()).isEqualTo(2);
    assertThat(queue.takeIsRedelivered()).isFalse();
    ok(job.gleaner("fill --job=j ::: a"));
    refused(fill(""), "was started with a list");
  }

  private void refusedQueue(boolean autoDelete, Map<String, Object> arguments, String why) {
    try (UserQueue other = UserQueue.declare(queue.broker(), autoDelete, arguments)) {
      refused(fill(other.name(), ""), why);
      assertThat(other.consumers()).as("the queue still exists").isZero();
    }
  }

  @Test
  void aRefreshRetriesFailedMessagesAndALargeOneIsReportedUntilItIsRemoved() throws IOException {
    String options = " --refresh --columns --max-attempts=1 --max-item=30 -- echo {to}";
    queue.publish("{\"to\":\"ann\"}", "{\"name\":\"bob\"}");
    Outcome first = run(options);
    assertThat(first.code()).as(first.err()).isEqualTo(3);
    assertThat(first.out()).isEqualTo("ann\n");

    queue.publish("{\"to\":\"cy\"}", "x".repeat(31));
    Outcome second = run(" --tolerate-failed-items=1" + options);
    refused(second, "exceeded the maximum size");
    assertThat(second.out()).contains("cy\n").doesNotContain("{to}");
    assertThat(second.err()).contains("1 failed");
    assertThat(queue.waiting()).isZero();

    refused(run(" --tolerate-failed-items=1" + options.replace(" --refresh", "")), "exceeded");
    Files.delete(Path.of(second.err().replaceAll("(?s).* is saved in (\\S+), and then.*", "$1")));
    ok(run(" --tolerate-failed-items=1" + options));
  }

  @Test
  void aMessageThatIsLargerThanTheHeapIsSavedAndThoseBehindItAreTaken() throws Exception {
    String large = "0123456789".repeat(1_600_000);
    queue.publish("a", large, "b");
    ProcessBuilder filler =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-cp",
                System.getProperty("java.class.path"),
                GleanerMain.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("said").toFile());
    filler.command().addAll(List.of(line("fill", queue.name()).split(" ", -1)));
    filler.environment().putAll(job.env());

    Process filling = filler.start();
    try {
      assertThat(filling.waitFor(1, TimeUnit.MINUTES)).isTrue();
    } finally {
      filling.destroyForcibly();
    }

    String said = Files.readString(home.resolve("said"));
    assertThat(filling.exitValue()).as(said).isEqualTo(2);
    assertThat(said).contains("16000000 bytes exceeds the limit of 1048576");
    Path saved = Path.of(said.replaceAll("(?s).* is saved in (\\S+), and then.*", "$1"));
    assertThat(Files.readString(saved).equals(large)).isTrue();
    assertThat(queue.waiting()).isZero();
    assertThat(work()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aRunNeedsNoServersOfTheUsers() throws IOException {
    Path uri = Files.writeString(home.resolve("uri"), queue.broker() + "\n");
    job = job.with("GLEANER_BROKER", "").with("GLEANER_LEDGER", "").with("GLEANER_FROM_BROKER", "");
    queue.publish("a\n", "");

    Outcome outcome = run(" --from-broker-file=" + uri + " --raw-items -k -- printf <%s> {}");

    assertThat(ok(outcome).out()).isEqualTo("<a\n><>");
  }

  @Test
  void theJavaApiRunsAndFillsRounds() throws InterruptedException {
    queue.publish("a");
    queue.publishEnd();
    try (Job started = builder().untilEndMessage().command("echo").start()) {
      assertThat(started.await().succeeded()).isOne();
    }
    queue.publish("b");
    try (Job started = builder().refresh().command("echo").start()) {
      assertThat(started.resultsInOrder().map(Result::output)).containsExactly("a\n", "b\n");
    }
    ok(job.gleaner("delete j"));

    assertThatThrownBy(() -> builder().fill())
        .isInstanceOf(JobException.class)
        .hasMessageContaining("call redoAll()");
    builder().redoAll().fill().close();
    assertThat(work()).containsExactlyInAnyOrder("a", "b");
    queue.publish("c");
    builder().refresh().untilSilence(Duration.ofMillis(200)).fill().close();
    assertThat(work()).containsExactly("c");
  }

  private JobBuilder builder() {
    return Gleaner.job("j")
        .servers(redis.uri(), redis.uri())
        .stateHome(home)
        .itemsFromQueue(queue.name())
        .fromBroker(URI.create(queue.broker()))
        .messageLog(log);
  }

  private String line(String command, String from) {
    return "%s --job=j --from-queue=%s --message-log=%s".formatted(command, from, log);
  }

  private Outcome fill(String options) {
    return fill(queue.name(), options);
  }

  private Outcome fill(String from, String options) {
    return job.gleaner(line("fill", from) + options);
  }

  private Outcome run(String options) {
    return job.gleaner(line("run", queue.name()) + " -p1" + options);
  }

  /** Runs a worker to the Job's end, and returns the items that it ran. */
  private List<String> work() {
    Path ran = home.resolve("ran");
    try {
      Files.writeString(ran, "");
      job.worker("--", "sh", "-c", "echo \"$1\" >>$0", ran.toString(), "{}");
      return Files.readAllLines(ran);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }

  private static Outcome ok(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome;
  }

  private static void refused(Outcome outcome, String why) {
    assertThat(outcome.err()).contains(why);
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(2);
  }
}
