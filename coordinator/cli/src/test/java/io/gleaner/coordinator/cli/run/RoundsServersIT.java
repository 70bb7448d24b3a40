package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.RealBroker;
import io.gleaner.queue.amqp.UserQueue;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operates the rounds of a Job that drains a real RabbitMQ, as a cron line does. */
@Timeout(180)
class RoundsServersIT {
  @TempDir private Path home;
  private final UserQueue queue = UserQueue.declare(RealBroker.uri(), false, Map.of());
  private final InstalledRedis redis = InstalledRedis.start();
  private SharedJob job;

  @BeforeEach
  void nameJob() {
    job = SharedJob.on(redis, home).with("GLEANER_FROM_BROKER", queue.broker());
  }

  @AfterEach
  void stopServers() {
    try (queue) {
      redis.close();
    }
  }

  @Test
  void aMessageThatIsGivenUpStaysListedAndOutOfEveryRoundUntilItIsTakenBack() throws IOException {
    queue.publish("bad", "good");
    ok(fill(""));
    assertThat(work()).containsExactlyInAnyOrder("bad", "good");
    assertThat(job.gleaner(line("fill") + " --follow").err()).contains("gleaner cancel j --item 1");

    assertThat(ok(job.gleaner("cancel j --item 1")).err()).contains("is given up", ": bad");
    assertThat(ok(job.gleaner("retry j")).err()).contains("0 items put back");
    for (String body : List.of("second", "third")) {
      queue.publish(body);
      ok(fill(""));
      assertThat(work()).containsExactly(body);
      ok(job.gleaner("wait j"));
      assertThat(job.gleaner("dead-letters j").out())
          .isEqualTo("1\tbad\tattempts not recorded\tgiven up\n");
    }
    assertThat(job.gleaner("cancel j --item 1").err()).contains("already given up");
    ok(job.gleaner(line("fill") + " --redo-all"));
    assertThat(work()).containsExactlyInAnyOrder("good", "second", "third");

    assertThat(ok(job.gleaner("retry j 1")).err()).contains("the next round will run 1 message");
    assertThat(job.gleaner("dead-letters j").out()).isEmpty();
    ok(fill(""));
    assertThat(work()).containsExactly("bad");
  }

  @Test
  void aMessageKeepsItsNumberInEveryRoundAndOnEveryMachine() throws IOException {
    SharedJob elsewhere = SharedJob.on(redis, home.resolve("elsewhere"));
    queue.publish("first", "bad");
    ok(fill(""));
    assertThat(work()).containsExactlyInAnyOrder("first", "bad");
    queue.publish("third");
    ok(fill(""));
    assertThat(work()).containsExactlyInAnyOrder("bad", "third");

    assertThat(elsewhere.gleaner("dead-letters j").out()).startsWith("2\tbad\t");
    assertThat(job.gleaner(line("fill") + " --follow").err())
        .contains("item 2 \"bad\" has failed", "gleaner cancel j --item 2");
    assertThat(elsewhere.gleaner("retry j 1").err()).contains("Item 1 is not a failed item");
    assertThat(ok(elsewhere.gleaner("retry j 2")).err()).contains("1 item put back");
    assertThat(work()).containsExactly("bad");

    queue.publish("fourth");
    ok(fill(""));
    assertThat(elsewhere.gleaner("cancel j --item 1").err()).contains("not in the current round");
    assertThat(elsewhere.gleaner("cancel j --item 5").err()).contains("no item 5: it has 4");
    assertThat(ok(elsewhere.gleaner("cancel j --item 2")).err()).contains("item 2 is given up");
    assertThat(work()).containsExactly("fourth");
  }

  @Test
  void aFailedMessageKeepsItsNumberAlthoughALaterEqualOneHasSucceeded() throws IOException {
    queue.publish("a", "a", "a");
    ok(fill(""));
    assertThat(job.worker("--", "test {#} != 1").code()).isEqualTo(3);

    for (int round = 0; round < 2; round++) {
      queue.publish("b");
      ok(fill(""));
      assertThat(job.worker("--", "test {} != a").code()).isEqualTo(3);
      assertThat(job.gleaner("dead-letters j").out()).startsWith("1\ta\t").hasLineCount(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--update", "--refresh"})
  void theLogOfAMessageIsFoundByItsNumber(String mode) {
    for (String body : List.of("a", "b")) {
      queue.publish(body);
      ok(job.gleaner(line("run") + " -p1 %s -- echo shipped-{} >&2".formatted(mode)));
    }

    assertThat(ok(job.gleaner("logs j --item 1")).out())
        .contains("shipped-a")
        .doesNotContain("shipped-b");
    assertThat(ok(job.gleaner("logs j --item 2")).out())
        .contains("shipped-b")
        .doesNotContain("shipped-a");
    assertThat(job.gleaner("logs j --item 3").err()).contains("has 2 items");
  }

  @Test
  void aRoundWithoutANoteOfPositionsKeepsTheNumbersOfRelease070() throws IOException {
    queue.publish("a");
    ok(fill(""));
    assertThat(work()).containsExactly("a");
    queue.publish("bad");
    ok(fill(""));
    redis.tell("HDEL gleaner:{j}:pieces messages/positions");

    ok(fill(""));
    assertThat(work()).containsExactly("bad");
    assertThat(job.gleaner("dead-letters j").out()).startsWith("1\tbad\t");
    ok(job.gleaner("cancel j --item 1"));

    ok(fill(""));
    assertThat(job.gleaner("dead-letters j").out()).startsWith("2\tbad\t");
  }

  @Test
  void everyCommandSeesARoundThatWasStopped() throws IOException {
    queue.publish("a");
    ok(fill(""));
    assertThat(work()).containsExactly("a");
    queue.publish("b");
    queue.publishUnreadable();
    assertThat(fill("").code()).isEqualTo(2);

    assertThat(job.gleaner("results j").code()).isOne();
    assertThat(job.gleaner("status --servers").out()).contains("Interrupted", "1/?");
    StringWriter said = new StringWriter();
    CompletableFuture<Outcome> working = SharedJob.inBackground(() -> job.worker(said, "echo"));
    CompletableFuture<Outcome> following =
        SharedJob.inBackground(() -> job.gleaner("results j --follow"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> said.toString().contains("round 2 of Job j, which was interrupted"));
    Awaitility.await().until(() -> queue.waiting() == 1);
    queue.purge();
    ok(fill(""));

    ok(working.join());
    assertThat(ok(following.join()).out()).contains("b\n");
  }

  @Test
  void aWaitingMessageIsGivenUpButThoseOfACancelledJobRunInTheNextRound() throws IOException {
    queue.publish("a", "b", "c");
    ok(fill(""));
    assertThat(ok(job.gleaner("cancel j --item 1")).err()).contains(": a\n");
    assertThat(ok(job.gleaner("cancel j")).err()).contains("The next round will run");
    assertThat(ok(job.gleaner("cancel j --item 3")).err()).contains(": c\n");
    assertThat(job.gleaner("dead-letters j").out()).contains("1\ta\t", "3\tc\t");

    queue.publish("a");
    ok(fill(""));

    assertThat(work()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aMessageThatIsGivenUpInAnEndedJobDoesNotStartWhenThatIsReopened() throws IOException {
    queue.publish("bad", "a", "unwanted");
    ok(fill(" --max-failed-items=0"));
    ok(job.gleaner("cancel j"));
    ok(job.gleaner("cancel j --item 1 3"));

    assertThat(ok(job.gleaner("retry j 1")).err()).contains("is open again");
    ok(job.gleaner("cancel j --item 1"));
    // This asks the ledger to retry all failed items.
    ok(job.gleaner("retry j"));
    ok(fill(" --max-failed-items=0"));

    assertThat(work()).containsExactly("a");
    assertThat(job.gleaner("dead-letters j").out()).contains("3\tunwanted\t");
  }

  @Test
  void aDryRunLeavesOutAMessageThatHasJustBeenGivenUp() {
    queue.publish("bad", "worse");
    String run = line("run") + " -p1 --update %s -- false {}";
    assertThat(job.gleaner(run.formatted("--quiet")).code()).isEqualTo(3);
    ok(job.gleaner("cancel j --item 1"));

    assertThat(ok(job.gleaner(run.formatted("--dry-run"))).out())
        .contains("worse")
        .doesNotContain("bad");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--update", "--refresh"})
  void aRoundWithoutMessagesMovesTheEnd(String mode) {
    queue.publish("a");
    String run = line("run") + " -p1 %s -- echo {}".formatted(mode);
    ok(job.gleaner(run));

    for (int round = 0; round < 2; round++) {
      long before = endedAt();
      ok(job.gleaner(run));
      assertThat(endedAt()).isGreaterThan(before);
    }
  }

  private long endedAt() {
    String reply =
        redis.tell(
            "EVAL \"return tonumber(redis.call('HGET', KEYS[1], 'endedAt'))\" 1 gleaner:{j}:job");
    return Long.parseLong(reply.substring(1).strip());
  }

  @Test
  void aLaterRoundIsCountedAwaitedAndCancelled() throws IOException {
    queue.publish("a");
    ok(fill(""));
    assertThat(work()).containsExactly("a");
    CompletableFuture<Outcome> filling = SharedJob.inBackground(() -> fill(" --until=end"));
    queue.publish("b", "c");

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(job.gleaner("status j -o json").out())
                .contains(
                    "\"waiting\" : 2", "\"phase\" : \"Active\"", "NotSealed", "\"taken\" : 2"));
    assertThat(ok(job.gleaner("retry j")).err()).contains("next round, which will run the failed");
    assertThat(job.gleaner("cancel j --item 3").err()).contains("no item 3 yet", "has queued it");
    Outcome waited = job.gleaner("wait j --timeout=1s");
    assertThat(waited.code()).as(waited.err()).isOne();
    assertThat(waited.err()).contains("has taken 2 messages in round 2");
    CompletableFuture<Outcome> waiting = SharedJob.inBackground(() -> job.gleaner("wait j"));
    // The round's Job may exist by the time that the command reports, and is then named instead.
    assertThat(ok(job.gleaner("cancel j")).err()).contains("j is cancelled", "The next round will");

    assertThat(filling.join().err()).contains("ended early");
    assertThat(waiting.join().code()).isEqualTo(3);
    assertThat(work()).isEmpty();
    ok(fill(""));
    assertThat(work()).containsExactlyInAnyOrder("b", "c");
  }

  @Test
  void anUnreadableMessageLeavesTheRoundOpenAndTheMessagesBehindItWaiting() throws IOException {
    queue.publish("a");
    ok(fill(""));
    assertThat(work()).containsExactly("a");
    queue.publish("b");
    queue.publishUnreadable();
    queue.publish("c");

    Outcome refused = fill("");

    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err()).contains("is unreadable", "To remove it");
    Awaitility.await().until(() -> queue.waiting() == 2);
    assertThat(job.gleaner("status j").err()).contains("in round 2, which was interrupted");
  }

  @Test
  void aRepeatedMessageReplacesItsOutputOnceUnderARefresh() throws IOException {
    Path script =
        Files.writeString(
            home.resolve("pack"), "echo \"$1\" >>%s/ran; wc -l <%1$s/ran >\"$2\"".formatted(home));
    String run =
        line("run")
            + " -p1 --refresh --output=%s/out/{} -- sh %s {} {output}".formatted(home, script);
    for (String body : List.of("a", "a", "b")) {
      queue.publish(body);
      ok(job.gleaner(run));
    }

    assertThat(Files.readAllLines(home.resolve("ran"))).containsExactly("a", "a", "b");
    assertThat(Files.readString(home.resolve("out/a")).strip()).isEqualTo("2");

    queue.publish("c");
    ok(job.gleaner(run.replace("--refresh", "--update")));
    assertThat(Files.readAllLines(home.resolve("ran"))).containsExactly("a", "a", "b", "c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--refresh", "--update"})
  void aLaterMessageWithTheOutputOfAnEarlierOneFailsUntilItIsGivenUp(String mode)
      throws IOException {
    Path script = Files.writeString(home.resolve("pack"), "echo \"$1\" >\"$2\"");
    String run =
        line("run")
            + " -p1 %s --output=%s/out/{/} -- sh %s {} {output}".formatted(mode, home, script);
    queue.publish("x/a");
    ok(job.gleaner(run));

    for (String body : List.of("y/a", "b")) {
      queue.publish(body);
      assertThat(job.gleaner(run).code()).isEqualTo(3);
      assertThat(job.gleaner("dead-letters j").out()).hasLineCount(1).startsWith("2\ty/a\t");
    }
    ok(job.gleaner("cancel j --item 2"));
    queue.publish("c");
    ok(job.gleaner(run));

    assertThat(home.resolve("out/a")).hasContent("x/a");
    assertThat(home.resolve("out").toFile().list()).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void theLaterOfTwoMessagesWithOneOutputFailsEvenIfItEndsFirst() throws IOException {
    Path script =
        Files.writeString(
            home.resolve("pack"),
            "until [ $1 = y/a ] || [ -e %s/out/a ]; do sleep 0.05; done; echo $1 >$2"
                .formatted(home));
    queue.publish("x/a", "y/a");

    Outcome run =
        job.gleaner(
            line("run")
                + " -p2 --chunk=0 --update --output=%s/out/{/} -- sh %s {} {output}"
                    .formatted(home, script));

    assertThat(run.code()).as(run.err()).isEqualTo(3);
    assertThat(job.gleaner("dead-letters j").out()).hasLineCount(1).startsWith("2\ty/a\t");
    assertThat(home.resolve("out/a")).hasContent("x/a");
  }

  @Test
  void theCollectorOfSeparateWorkersFailsTheLaterMessage() throws IOException {
    queue.publish("x/a", "y/a");
    ok(fill(""));
    job.worker(
        "--output=%s/out/{/}".formatted(home), "--", "sh", "-c", "echo $0 >$1", "{}", "{output}");

    Outcome results = job.gleaner("results j");

    assertThat(results.code()).as(results.err()).isEqualTo(3);
    assertThat(job.gleaner("dead-letters j").out()).hasLineCount(1).startsWith("2\ty/a\t");
    assertThat(home.resolve("out/a")).hasContent("x/a");
  }

  @Test
  void aDeploymentBetweenRoundsGetsNoWarning() throws IOException {
    Path script = home.resolve("ship.sh");
    for (int release = 1; release <= 2; release++) {
      Files.writeString(script, "echo release " + release);
      queue.publish("order " + release);
      assertThat(ok(job.gleaner(line("run") + " -p1 --update --quiet -- sh " + script)).err())
          .isEmpty();
    }
  }

  @Test
  void theRefusalAfterALossSaysWhatHasNotRunAndHowToGoOn() throws IOException {
    for (String body : List.of("a", "b")) {
      queue.publish(body);
      ok(fill(""));
      assertThat(work()).containsExactly(body);
    }

    Path folder = home.resolve("gleaner/jobs/j");
    Files.move(folder, home.resolve("lost"));
    assertThat(fill("").err()).contains("have not run: 0.", "only new messages");
    Files.move(folder, home.resolve("empty"));
    Files.move(home.resolve("lost"), folder);
    queue.publish("c");
    ok(fill(""));
    ok(job.gleaner("delete j"));
    assertThat(fill("").err()).contains("3 messages", "Up to 1 of them may not have run");
  }

  private String line(String command) {
    return "%s --job=j --max-attempts=1 --from-queue=%s --message-log=%s"
        .formatted(command, queue.name(), home.resolve("j.messages.jsonl"));
  }

  private Outcome fill(String options) {
    return job.gleaner(line("fill") + " --update" + options);
  }

  /** Runs a worker to the Job's end, and returns the items that it ran. The item "bad" fails. */
  private List<String> work() throws IOException {
    Path ran = Files.writeString(home.resolve("ran"), "");
    job.worker("--", "sh", "-c", "echo \"$1\" >>$0; test \"$1\" != bad", ran.toString(), "{}");
    return Files.readAllLines(ran);
  }

  private static Outcome ok(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome;
  }
}
