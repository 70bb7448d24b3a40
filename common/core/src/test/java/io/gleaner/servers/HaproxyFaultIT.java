package io.gleaner.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerReply.Opened;
import io.gleaner.ledger.LedgerReply.Restarted;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.QpidBroker;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipe that users are told to copy, docs/examples/haproxy.cfg, with other addresses. */
class HaproxyFaultIT {
  private static final String WORD = "secret-word";
  private static final String[] SETTINGS = {"--requirepass", WORD, "--masterauth", WORD};

  @TempDir Path folder;

  @Test
  void aProxyLeadsToABrokerThatIsUpAndToWhicheverRedisIsThePrimary() throws Exception {
    try (InstalledRedis primary = InstalledRedis.start(SETTINGS);
        InstalledRedis replica = InstalledRedis.start(SETTINGS);
        RedisClient client =
            RedisClient.create("redis://:" + WORD + "@127.0.0.1:" + replica.port())) {
      var promoted = client.connect().sync();
      promoted.replicaof("127.0.0.1", primary.port());
      await().until(() -> promoted.info("replication").contains("master_link_status:up"));
      int broker = Ports.reserve();
      int ledger = Ports.reserve();
      String recipe =
          Files.readString(Path.of("../../docs/examples/haproxy.cfg"))
              .replace("bind :5672", "bind 127.0.0.1:" + broker)
              .replace("bind :6379", "bind 127.0.0.1:" + ledger)
              .replace("10.0.0.11:5672", "127.0.0.1:" + Ports.reserve())
              .replace("10.0.0.12:5672", "127.0.0.1:" + URI.create(QpidBroker.uri()).getPort())
              .replace("10.0.0.21:6379", "127.0.0.1:" + replica.port())
              .replace("10.0.0.22:6379", "127.0.0.1:" + primary.port());
      Process proxy = haproxy(Files.writeString(folder.resolve("haproxy.cfg"), recipe));
      try {
        String amqp = "amqp://guest:guest@127.0.0.1:" + broker;
        await()
            .ignoreExceptions()
            .untilAsserted(() -> AmqpConnections.to(ServerUri.fixed(URI.create(amqp))).check());
        URI redis = URI.create("redis://:" + WORD + "@127.0.0.1:" + ledger);
        // Until its first checks have failed the replica is up for the proxy, and takes no writes.
        RedisLedger job = await().ignoreExceptions().until(() -> opened(redis), made -> true);
        try (job) {
          primary.kill();
          promoted.replicaofNoOne();
          await()
              .atMost(Duration.ofSeconds(30))
              .ignoreExceptions()
              .until(() -> ask(job) instanceof Restarted);
        }
      } finally {
        proxy.destroyForcibly().onExit().join();
      }
    }
  }

  private static RedisLedger opened(URI redis) {
    RedisLedger job = RedisLedgers.connect(redis, "behind", "proxy");
    try {
      assertThat(ask(job)).isInstanceOf(Opened.class);
      job.barrier().toCompletableFuture().join();
      return job;
    } catch (RuntimeException | AssertionError e) {
      job.close();
      throw e;
    }
  }

  private static LedgerReply ask(RedisLedger job) {
    return job.send(new LedgerRequest.Open("uid", Specs.of("p"))).toCompletableFuture().join();
  }

  private Process haproxy(Path recipe) throws IOException {
    // Debian's is not on everybody's PATH.
    String places = System.getenv("PATH") + ":/usr/sbin";
    Path program =
        Stream.of(places.split(":", -1))
            .map(place -> Path.of(place, "haproxy"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElse(null);
    if (program == null) {
      Promised.missing("haproxy", "no haproxy is installed");
      throw new AssertionError("skipped");
    }
    ProcessBuilder builder =
        new ProcessBuilder(List.of(program.toString(), "-db", "-f", recipe.toString()))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("haproxy.log").toFile());
    builder.environment().put("REDIS_PASSWORD", WORD);
    return builder.start();
  }
}
