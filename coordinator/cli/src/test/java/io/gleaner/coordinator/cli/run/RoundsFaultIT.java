package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.cli.run.KilledFiller.Step;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.coordinator.concurrent.CloseStack;
import io.gleaner.disk.SmallDisk;
import io.gleaner.jvm.TestJvm;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.UserQueue;
import io.gleaner.servers.InstalledRabbit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Drains a quorum queue with a delivery limit for 200 rounds, as a cron line would, with bad,
 * unreadable and repeated messages, kills, a full disk and restarts of the broker.
 */
@Isolated
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class RoundsFaultIT {
  private static final int ROUNDS = 200;
  private static final int DELIVERY_LIMIT = 5;
  private static final List<Step> KILLS = List.of(Step.RECEIVED, Step.SYNCED, Step.ACKNOWLEDGED);

  @TempDir private Path home;
  private final long seed = Long.getLong("gleaner.seed", 1);
  private final Random random = new Random(seed);
  private final List<String> published = new ArrayList<>();
  private final Set<String> givenUp = new HashSet<>();
  private final Set<String> faults = new TreeSet<>();
  private final List<Process> fillers = new ArrayList<>();
  private final CloseStack resources = new CloseStack();
  private InstalledRabbit rabbit;
  private SmallDisk disk;
  private UserQueue queue;
  private SharedJob job;

  @BeforeEach
  void startServers() throws IOException {
    resources.add(() -> fillers.forEach(Process::destroyForcibly));
    disk = SmallDisk.mount(Files.createDirectory(home.resolve("disk")), 8);
    resources.add(disk::close);
    InstalledRedis redis = InstalledRedis.start();
    resources.add(redis::close);
    rabbit = InstalledRabbit.start(Duration.ofMinutes(30));
    resources.add(rabbit::close);
    queue =
        UserQueue.declare(
            rabbit.uri(),
            false,
            Map.of("x-queue-type", "quorum", "x-delivery-limit", DELIVERY_LIMIT));
    job = SharedJob.on(redis, home).with("GLEANER_FROM_BROKER", rabbit.uri());
    Files.writeString(home.resolve("ran"), "");
  }

  @AfterEach
  void stopServers() {
    resources.close();
  }

  @Test
  void everyReadableMessageRunsOrIsGivenUp() throws Exception {
    for (int round = 0; round < ROUNDS; round++) {
      publish(round);
      takeRound(round);
      workAndGiveUp();
      check(round);
    }

    assertThat(queue.waiting()).isZero();
    assertThat(givenUp).isNotEmpty();
    assertThat(faults).containsExactly("full disk", "kill", "restart", "unreadable");
  }

  private void publish(int round) {
    List<String> bodies = new ArrayList<>();
    String earlier = round == 0 ? "bad" : published.get(random.nextInt(published.size()));
    if (random.nextInt(4) == 0 && !earlier.startsWith("bad")) {
      bodies.add(earlier);
    }
    for (int i = random.nextInt(8); i >= 0; i--) {
      bodies.add("%s-%s-%s".formatted(random.nextInt(40) == 0 ? "bad" : "good", round, i));
    }
    publish(bodies);
  }

  private void publish(List<String> bodies) {
    queue.publish(bodies, random.nextBoolean());
    published.addAll(bodies);
  }

  private void takeRound(int round) throws Exception {
    int roll = round == 0 ? 99 : random.nextInt(100);
    if (roll < 4) {
      faults.add("kill");
      Process filler = startFiller(KILLS.get(random.nextInt(KILLS.size())));
      assertThat(filler.waitFor()).as(output()).isEqualTo(KilledFiller.KILLED);
    } else if (roll < 6) {
      faults.add("full disk");
      stopFillersOnAFullDisk();
    } else if (roll < 8) {
      faults.add("restart");
      restartTheBrokerUnderAFiller();
      return;
    } else if (roll < 11) {
      faults.add("unreadable");
      queue.publishUnreadable();
      publish(IntStream.range(0, 20).mapToObj(i -> "behind-" + round + "-" + i).toList());
      assertThat(fill("").err()).contains("is unreadable");
    }
    // The broker itself drops an unreadable message once that has used up its deliveries.
    Outcome taken = fill("");
    for (int tries = 0; taken.err().contains("is unreadable") && tries < DELIVERY_LIMIT; tries++) {
      taken = fill("");
    }
    assertThat(taken.code()).as(taken.err()).isZero();
  }

  private void stopFillersOnAFullDisk() throws Exception {
    disk.fill();
    for (int night = 0; night <= DELIVERY_LIMIT; night++) {
      Process filler = startFiller(Step.PUBLISHED);
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(output()).contains("disk full"));
      assertThat(filler.destroyForcibly().waitFor()).isNotZero();
    }
    disk.free();
  }

  private void restartTheBrokerUnderAFiller() throws IOException {
    CompletableFuture<Outcome> filling = SharedJob.inBackground(() -> fill(" --until=end"));
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> queue.consumers() == 1);
    rabbit.ctl("stop_app");
    rabbit.ctl("start_app");
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> queue.consumers() == 1);
    queue.publishEnd();
    assertThat(filling.join().code()).as(filling.join().err()).isZero();
  }

  private void workAndGiveUp() throws IOException {
    String script = "echo \"$1\" >>\"$0\"; case $1 in bad*) exit 1; esac";
    job.worker("--", "sh", "-c", script, home.resolve("ran").toString(), "{}");
    for (String line : job.gleaner("dead-letters j -o json").out().lines().toList()) {
      JsonNode letter = new JsonMapper().readTree(line);
      if (!letter.has("givenUp")) {
        String body = letter.path("item").asText();
        assertThat(body).startsWith("bad");
        assertThat(job.gleaner("cancel j --item " + letter.path("number")).err()).contains(body);
        givenUp.add(body);
      }
    }
  }

  private void check(int round) throws IOException {
    List<String> logged = new ArrayList<>();
    for (String line : Files.readAllLines(log())) {
      if (line.startsWith("{\"body\"")) {
        logged.add(new JsonMapper().readTree(line).path("body").asText());
      }
    }
    Map<String, Long> inLog = counts(logged);
    String when = "seed %s, round %s".formatted(seed, round);
    counts(published)
        .forEach((body, times) ->
            assertThat(inLog.getOrDefault(body, 0L))
                .as("%s: %s", when, body)
                .isGreaterThanOrEqualTo(times));
    // A bad message also runs once, and is then given up.
    assertThat(counts(Files.readAllLines(home.resolve("ran")))).as(when).isEqualTo(inLog);
    assertThat(job.gleaner("dead-letters j").out().lines())
        .as(when)
        .hasSize((int) logged.stream().filter(givenUp::contains).count());
  }

  private static Map<String, Long> counts(List<String> bodies) {
    return bodies.stream().collect(Collectors.groupingBy(body -> body, Collectors.counting()));
  }

  private Outcome fill(String options) {
    return job.gleaner(
        "fill --job=j --update --max-attempts=1 --from-queue=%s --message-log=%s%s"
            .formatted(queue.name(), log(), options));
  }

  private Process startFiller(Step fatal) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                TestJvm.command(
                    KilledFiller.class.getName(),
                    fatal.name(),
                    queue.name(),
                    log().toString(),
                    "update"))
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("output").toFile());
    builder.environment().putAll(job.env());
    Process filler = builder.start();
    fillers.add(filler);
    return filler;
  }

  private String output() throws IOException {
    return Files.readString(home.resolve("output"));
  }

  private Path log() {
    return disk.folder().resolve("j.messages.jsonl");
  }
}
