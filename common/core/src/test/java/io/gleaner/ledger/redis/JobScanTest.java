package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JobScanTest {
  @Test
  void everyJobOfTheDatabaseIsFoundAmongManyOtherKeys() {
    try (InstalledRedis redis = InstalledRedis.start();
        RedisClient client = RedisClient.create(redis.uri().toString())) {
      Map<String, String> others =
          IntStream.range(0, 5_000).boxed().collect(Collectors.toMap(i -> "key" + i, i -> ""));
      client.connect().sync().mset(others);
      open(redis.uri(), "a", "b", "c");
      open(URI.create(redis.uri() + "/3"), "d");

      assertThat(names(redis.uri())).containsExactly("a", "b", "c");
      assertThat(names(URI.create(redis.uri() + "/3"))).containsExactly("d");
    }
  }

  @Test
  void aUserIsToldWhatItLacksAndSeesOnlyItsOwnJobs() {
    try (InstalledRedis redis = InstalledRedis.start()) {
      open(redis.uri(), "mine", "theirs");
      redis.tell("ACL SETUSER gleaner on >password ~gleaner:{mine}:* +@all -scan");

      assertThatThrownBy(() -> names(asUser(redis)))
          .isInstanceOf(GleanerException.class)
          .hasMessageContaining("grant it +scan");
      redis.tell("ACL SETUSER gleaner +scan");
      assertThat(names(asUser(redis))).containsExactly("mine");
    }
  }

  @Test
  void theUserOfTheComposeFileMayListJobs() throws IOException {
    String script = Files.readString(Path.of("../../compose/make-secrets"));
    String commands = script.split("redis_commands=\"", 2)[1].split("\"", 2)[0];
    // Servers before 7.2 reject these two names.
    commands = commands.replace("\\\n", "").replaceAll("\\+(waitaof|client\\|setinfo) ", "");

    try (InstalledRedis redis = InstalledRedis.start()) {
      open(redis.uri(), "a");
      assertThat(redis.tell("ACL SETUSER gleaner on >password ~gleaner:* -@all " + commands))
          .isEqualTo("+OK");

      assertThat(names(asUser(redis))).containsExactly("a");
    }
  }

  @Test
  void aReplicaIsPassedOverForItsPrimary() {
    try (InstalledRedis primary = InstalledRedis.start();
        InstalledRedis replica = InstalledRedis.start("--replicaof", "127.0.0.1", "1")) {
      open(primary.uri(), "a");

      assertThat(names(URI.create(replica.uri() + ",127.0.0.1:" + primary.port())))
          .containsExactly("a");
    }
  }

  @Test
  void theJobsOfAllNodesOfAClusterAreFound() {
    try (InstalledRedis low = InstalledRedis.start("--cluster-enabled", "yes");
        InstalledRedis high = InstalledRedis.start("--cluster-enabled", "yes");
        RedisClient lowClient = RedisClient.create(low.uri().toString());
        RedisClient highClient = RedisClient.create(high.uri().toString())) {
      RedisCommands<String, String> one = lowClient.connect().sync();
      RedisCommands<String, String> other = highClient.connect().sync();
      one.clusterAddSlots(IntStream.range(0, 8_192).toArray());
      other.clusterAddSlots(IntStream.range(8_192, 16_384).toArray());
      one.clusterMeet("127.0.0.1", high.port());
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              one.clusterInfo().contains("state:ok") && other.clusterInfo().contains("state:ok"));
      // The hash slots of b and c are below 8192, and those of a and d are above.
      open(low.uri(), "a", "b", "c", "d");

      assertThat(names(high.uri())).containsExactly("a", "b", "c", "d");
      low.tell("ACL SETUSER gleaner on >password ~gleaner:* +@all -cluster");
      assertThatThrownBy(() -> names(asUser(low))).hasMessageContaining("grant it +cluster|nodes");
    }
  }

  private static URI asUser(InstalledRedis redis) {
    return URI.create("redis://gleaner:password@127.0.0.1:" + redis.port());
  }

  private static Set<String> names(URI uri) {
    return RedisLedgers.list(uri, "test").keySet();
  }

  private static void open(URI uri, String... jobs) {
    for (String job : jobs) {
      try (RedisLedger ledger = RedisLedgers.connect(uri, job, "test")) {
        ledger
            .send(new LedgerRequest.Open("uid-" + job, Specs.of("{}")))
            .toCompletableFuture()
            .join();
      }
    }
  }
}
