package io.gleaner.coordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.redis.RedisStore;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisKeyspace;
import io.gleaner.queue.amqp.StoredQueue;
import io.gleaner.queue.amqp.UserQueue;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades on RabbitMQ, and on a Redis that grants only what release 0.1.0-SNAPSHOT (2026-12-27)
 * documents.
 */
class UpgradeServersIT extends UpgradeContract {
  /** Never add to this: users have it in their servers. */
  private static final String RELEASED_COMMANDS =
      "+hello +ping +client|setname +info +time +wait +subscribe +publish +script|load +evalsha"
          + " +eval +get +incr +del +expire +bitcount +getbit +setbit +setrange +hget +hset +hmget"
          + " +hgetall +hkeys +hvals +hlen +hdel +hexists +hincrby +lindex +llen +lpop +lrange"
          + " +ltrim +rpush +zadd +zrem +zrangebylex +zremrangebylex";

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @Override
  Fixture open(String release, String... scenarios) throws Exception {
    URI broker = broker();
    Fixture fixture = closing(new Fixture(release, "servers"));
    InstalledRedis redis = closing(fixture.startRedis());
    String user = "ACL SETUSER gleaner on >secret resetkeys ~gleaner:* resetchannels &gleaner:* ";
    assertThat(redis.tell(user + "-@all " + RELEASED_COMMANDS)).isEqualTo("+OK");
    if (!redis.tell("ACL SETUSER gleaner +client|setinfo +waitaof").equals("+OK")) {
      assertThat(redis.tell("ACL SETUSER gleaner +config|get")).isEqualTo("+OK");
    }
    fixture.env.put("GLEANER_BROKER", broker.toString());
    fixture.env.put("GLEANER_LEDGER", "redis://gleaner:secret@127.0.0.1:" + redis.port());
    for (String scenario : scenarios) {
      if (scenario.equals("sized")) {
        // Release 0.2.0 (2026-12-29) documents these commands for Jobs whose items have their own
        // sizes.
        assertThat(redis.tell("ACL SETUSER gleaner +zcard +zlexcount +zrangebyscore"))
            .isEqualTo("+OK");
      } else if (scenario.startsWith("submitted") || scenario.equals("bulk")) {
        // Release 0.7.0 documents this command for submitted Jobs.
        assertThat(redis.tell("ACL SETUSER gleaner +zrangebyscore")).isEqualTo("+OK");
      }
      Path messages = messagesOf(fixture, scenario);
      String job = String.valueOf(messages.getFileName());
      opened.push(() -> StoredQueue.delete(broker, job));
      StoredQueue.restore(broker, job, Files.readAllLines(messages));
    }
    return fixture;
  }

  @Override
  Fixture openSubmitted(String release) throws Exception {
    // After 0.7.0, only a large list has a queue.
    return open(release, release.equals("0.7.0") ? "submitted-open" : "bulk");
  }

  /** Returns the file of a Job's queue. For a submitted Job, its name ends in the queue's id. */
  private static Path messagesOf(Fixture fixture, String scenario) throws IOException {
    try (Stream<Path> files = Files.list(fixture.root.resolve("queues"))) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).startsWith(fixture.job(scenario)))
          .findAny()
          .orElseThrow();
    }
  }

  @AfterEach
  void closeEverything() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  /** This mostly waits for leases, so only a soak repeats it on RabbitMQ. */
  @Override
  @EachRelease
  @Tag("soak")
  void appliedObjectsAreShownAndGoOn(String release) throws Exception {
    super.appliedObjectsAreShownAndGoOn(release);
  }

  @EachRelease
  void aWorkerFinishesAFilledJobWhoseResultsWaitInTheLedger(String release) throws Exception {
    Fixture stored = open(release, "filled");
    stored.repair();

    // The Job fails because of its recorded dead letter.
    work(stored, "filled", 3);

    assertThat(stored.started("filled")).hasSize(8).doesNotHaveDuplicates();
    stored.gleaner(3, "results %filled --results ./filled.jsonl");
    assertThat(outputs(stored.file("filled.jsonl")))
        .containsExactlyInAnyOrderElementsOf(results("a b d slow f g h"));
    assertThat(Files.readString(stored.file("filled.jsonl")))
        .containsPattern("\"failed\".*\"item\":\"bad\".*\"exitCode\":7");
    stored.gleaner(0, "delete %filled");
    assertThat(StoredQueue.exists(broker(), stored.job("filled"))).isFalse();
  }

  @ParameterizedTest(name = "stored by {0}")
  @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
  void aJobWithAMessageLogFinishesAndTakesAnotherRound(String release) throws Exception {
    Fixture stored = open(release, "taken");
    UserQueue source = closing(UserQueue.declare(broker().toString(), false, Map.of()));
    String logged = Files.readString(stored.file("taken.jsonl"));

    work(stored, "taken", 0);
    source.publish("d");
    stored.gleaner(
        0, "fill --job %taken --update --message-log ./taken.jsonl --from-queue " + source.name());
    work(stored, "taken", 0);

    assertThat(stored.started("taken")).containsExactlyInAnyOrder("a", "b", "c", "d");
    assertThat(stored.gleaner(0, "results %taken -k").out().lines().toList())
        .isEqualTo(results("a b c d"));
    assertThat(Files.readString(stored.file("taken.jsonl"))).startsWith(logged);
  }

  @Test
  void aJobIsNotUpgradedWhileAnOlderProcessIsConnected() throws Exception {
    Fixture stored = open("0.1.0-2026-11-28", "interrupted");

    // Like every process of an older release, this listens to the Job's hints and does not upgrade.
    try (RedisKeyspace older =
        RedisKeyspace.connect(ServerUri.fixed(ledger(stored)), stored.job("interrupted"), "old")) {
      assertThat(stored.gleaner(2, RESUME_INTERRUPTED).err())
          .contains("in use by an older version");
      assertThat(stored.gleaner(0, "status").out()).containsPattern("interrupted-.* 6/8");
    }
    assertThat(stored.gleaner(0, "status %interrupted").err()).contains("is now upgraded");
  }

  @Test
  void aJobOfTheLastReleaseIsListedButNotOpenedWhileThatReleaseUsesIt() throws Exception {
    Fixture stored = open("0.7.0", "interrupted");
    String layout = "return {redis.call('HGET', KEYS[1], 'layout')}";
    ServerUri ledger = ServerUri.fixed(ledger(stored));

    try (RedisKeyspace older = RedisKeyspace.connect(ledger, stored.job("interrupted"), "old")) {
      assertThat(stored.gleaner(2, RESUME_INTERRUPTED).err())
          .contains("in use by an older version", "upgrade them");
      assertThat(stored.gleaner(0, "status").out()).containsPattern("interrupted-.* 6/8");
      assertThat(older.run(layout, List.of("job"))).containsExactly("8");
    }
    stored.gleaner(0, "status %interrupted");
    try (RedisKeyspace older = RedisKeyspace.connect(ledger, stored.job("interrupted"), "old")) {
      assertThat(older.run(layout, List.of("job"))).containsExactly("11");
    }
  }

  @Test
  void objectsAreReadButNotWrittenWhileAnOlderCoordinatorLeads() throws Exception {
    Fixture stored = open("0.1.0-2026-11-28");
    String space = "control:" + RedisStore.DEFAULT;
    String renew =
        "return {redis.call('HSET', KEYS[1], 'holder', 'pid 1 on old', 'ends', (redis.call('TIME')[1] + 9) * 1000)}";
    try (RedisKeyspace older =
        RedisKeyspace.connect(ServerUri.fixed(ledger(stored)), space, "old")) {
      Runnable lead = () -> assertThat(older.run(renew, List.of("meta"))).hasSize(1);
      lead.run();
      ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
      var _ = renewals.scheduleAtFixedRate(lead, 0, 200, TimeUnit.MILLISECONDS);
      try {
        assertThat(stored.gleaner(0, "get jobs").out()).contains("plain");
        assertThat(stored.gleaner(2, "resume cronjob/nightly").err())
            .contains("in use by an older version", "pid 1 on old");
      } finally {
        renewals.shutdown();
      }
      assertThat(renewals.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

      older.run("return {redis.call('HDEL', KEYS[1], 'holder')}", List.of("meta"));
      stored.gleaner(0, "resume cronjob/nightly");
      assertThat(older.run("return redis.call('HVALS', KEYS[1])", List.of("objects")))
          .hasSize(4)
          .allMatch(object -> object.contains("\"manifest\":{"));
    }
  }

  /** Runs a worker to the end of a recorded Job, and checks its exit code. */
  private static void work(Fixture stored, String scenario, int exitCode) throws Exception {
    Path log = stored.file("worker.log");
    Process worker = stored.start("worker --job %" + scenario + COMMAND, log);
    try {
      assertThat(worker.waitFor()).as(Files.readString(log)).isEqualTo(exitCode);
    } finally {
      worker.destroy();
    }
  }

  private static URI ledger(Fixture stored) {
    return URI.create(Objects.requireNonNull(stored.env.get("GLEANER_LEDGER")));
  }

  private static URI broker() {
    String uri = System.getenv("GLEANER_TEST_BROKER");
    if (uri == null) {
      Promised.missing("servers", "GLEANER_TEST_BROKER names no RabbitMQ");
    }
    return URI.create(Objects.requireNonNull(uri));
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }
}
