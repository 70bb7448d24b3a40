package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.run.KilledFiller.Step;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.UserQueue;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Three producers publish 30,000 messages, while the filler is killed after each of its steps and
 * both servers restart. The checks of a queue are here too, because they depend on the broker's
 * version.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
abstract class KilledIntakeContract {
  private static final int PRODUCERS = 3;
  private static final int SLICES = 10;
  private static final int SLICE = 1_000;

  @TempDir private Path home;
  private final InstalledRedis redis = InstalledRedis.start();
  private final List<Process> fillers = new ArrayList<>();
  private final List<String> published = new ArrayList<>();

  /** Returns the URI of a broker that belongs to this test. */
  abstract String broker();

  /** Runs rabbitmqctl. */
  abstract void control(String... words) throws IOException;

  /** Returns each item as a line. */
  public static final class Echo implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      return Bytes.utf8(item.text() + "\n");
    }
  }

  @AfterEach
  void stopProcesses() {
    fillers.forEach(Process::destroyForcibly);
    redis.close();
  }

  @ParameterizedTest(name = "{0} queue, ids: {1}")
  @CsvSource({"classic, true", "quorum, false", "classic, false", "quorum, true"})
  void noMessageIsLostAndOnlyReportedOnesAreRepeated(String type, boolean withIds)
      throws Exception {
    SharedJob job = SharedJob.on(redis, home).with("GLEANER_BROKER", broker());
    try (UserQueue queue = UserQueue.declare(broker(), false, Map.of("x-queue-type", type))) {
      for (Step step : List.of(Step.LOG_CREATED, Step.JOB_CREATED)) {
        awaitDeath(startFiller(job, queue, step));
      }
      String classes =
          Path.of(Echo.class.getProtectionDomain().getCodeSource().getLocation().toURI())
              .toString();
      CompletableFuture<Outcome> worker =
          SharedJob.inBackground(() ->
              job.worker("--handler-classpath=" + classes, "--handler=" + Echo.class.getName()));
      for (Step step :
          List.of(Step.RECEIVED, Step.SYNCED, Step.ACKNOWLEDGED, Step.READ, Step.MARKED)) {
        Process filler = startFiller(job, queue, step);
        publishSlice(queue, withIds);
        awaitDeath(filler);
        Files.writeString(log(), "{\"body\":\"to", StandardOpenOption.APPEND);
      }

      Process filler = startFiller(job, queue, Step.CANCELLED);
      Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> queue.consumers() == 1);
      publishSlice(queue, withIds);
      control("stop_app");
      control("start_app");
      publishSlice(queue, withIds);
      redis.kill();
      publishSlice(queue, withIds);
      redis.startAgain();
      publishSlice(queue, withIds);
      if (withIds) {
        // A producer that has missed its confirmations publishes again.
        queue.publish(published.subList(0, SLICE), true);
      }
      queue.publishEnd();
      awaitDeath(filler);
      // These stand for messages that come back from a dead connection, behind the end message.
      publishSlice(queue, withIds);
      for (Step step : List.of(Step.DISCONNECTED, Step.ROUND_ENDED, Step.PUBLISHED)) {
        awaitDeath(startFiller(job, queue, step));
      }

      assertThat(worker.getNow(null)).as("the worker waits for the seal").isNull();
      Outcome last =
          job.gleaner(
              "fill --job=j --follow --until=end --from-queue=%s --message-log=%s"
                  .formatted(queue.name(), log()));

      assertThat(last.code()).as(last.err()).isZero();
      assertThat(worker.join().code()).isZero();
      List<String> results = last.out().lines().toList();
      assertThat(published).hasSize(PRODUCERS * SLICES * SLICE);
      assertThat(new HashSet<>(results).equals(new HashSet<>(published))).isTrue();
      Matcher repeats = Pattern.compile("are kept: ([0-9,]+)\\.").matcher(last.err());
      assertThat(repeats.find()).as(last.err()).isEqualTo(!withIds);
      assertThat(results.size() - published.size())
          .isEqualTo(withIds ? 0 : Integer.parseInt(repeats.group(1).replace(",", "")));
      assertThat(queue.waiting()).isZero();
      assertThat(job.gleaner("delete j").code()).isZero();
    }
  }

  @Test
  void unsuitableQueuesAndLoginsAreRefused() throws Exception {
    assertRefused(true, Map.of(), "would delete itself");
    assertRefused(false, Map.of("x-queue-type", "quorum", "x-expires", 600_000), "delete itself");
    assertRefused(
        false, Map.of("x-queue-type", "stream", "x-max-length-bytes", 1 << 20), "is a stream");
    control("add_user", "reader", "reader");
    String reader = broker().replaceFirst("//[^@]*@", "//reader:reader@");
    try (UserQueue queue = UserQueue.declare(broker(), false, Map.of("x-queue-type", "quorum"))) {
      queue.publish("a");
      control("set_permissions", "reader", "^$", "^orders-", "^$");
      assertRefused(fillFrom(reader, queue), "may not read");

      control("set_permissions", "reader", "^$", "^$", "^orders-");
      Outcome beside = queue.whileConsumed(() -> fillFrom(reader, queue));
      assertRefused(beside, "has another consumer");
      assertThat(fillFrom(reader, queue).err()).contains("took 1 message ", "is sealed");
    }
  }

  private void assertRefused(boolean autoDelete, Map<String, Object> arguments, String why) {
    try (UserQueue queue = UserQueue.declare(broker(), autoDelete, arguments)) {
      assertRefused(fillFrom(broker(), queue), why);
      assertThat(queue.waiting()).as("the queue still exists").isZero();
    }
  }

  private void assertRefused(Outcome outcome, String why) {
    assertThat(outcome.err()).contains(why);
    assertThat(outcome.code()).isEqualTo(2);
    assertThat(log()).doesNotExist();
  }

  private Outcome fillFrom(String uri, UserQueue queue) {
    return SharedJob.on(redis, home)
        .with("GLEANER_FROM_BROKER", uri)
        .gleaner("fill --job=j --from-queue=%s --message-log=%s".formatted(queue.name(), log()));
  }

  private void publishSlice(UserQueue queue, boolean withIds) {
    List<CompletableFuture<Boolean>> producers = new ArrayList<>();
    for (int i = 0; i < PRODUCERS; i++) {
      List<String> bodies =
          IntStream.range(published.size(), published.size() + SLICE)
              .mapToObj(number -> "message " + number)
              .toList();
      published.addAll(bodies);
      producers.add(
          SharedJob.inBackground(() -> {
            queue.publish(bodies, withIds);
            return true;
          }));
    }
    producers.forEach(producer -> assertThat(producer.join()).isTrue());
  }

  private Process startFiller(SharedJob job, UserQueue queue, Step fatal) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                KilledFiller.class.getName(),
                fatal.name(),
                queue.name(),
                log().toString())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("output").toFile());
    builder.environment().putAll(job.env());
    Process filler = builder.start();
    fillers.add(filler);
    return filler;
  }

  private void awaitDeath(Process filler) throws InterruptedException, IOException {
    int code = filler.waitFor();
    assertThat(code).as(Files.readString(home.resolve("output"))).isEqualTo(KilledFiller.KILLED);
  }

  private Path log() {
    return home.resolve("j.messages.jsonl");
  }
}
