package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts the connections of a client whose Jobs have their ledgers and queues in Redis. */
@Timeout(180)
class RedisConnectionsIT {
  private static final int JOBS = 12;

  @Test
  void allJobsShareTwoConnections() throws InterruptedException {
    try (InstalledRedis redis = InstalledRedis.start()) {
      assertThat(connectionsForManyJobs(List.of(redis))).containsExactly(2L);
    }
  }

  @Test
  void allJobsShareTwoConnectionsToEachNodeOfACluster() throws InterruptedException {
    List<InstalledRedis> nodes = InstalledRedis.startCluster();
    try {
      // The first connection may only learn that another node has the index.
      assertThat(connectionsForManyJobs(nodes)).allSatisfy(it -> assertThat(it).isBetween(2L, 3L));
    } finally {
      nodes.forEach(InstalledRedis::close);
    }
  }

  /** Returns how many connections each node has accepted while Jobs were run and deleted. */
  private static List<Long> connectionsForManyJobs(List<InstalledRedis> nodes)
      throws InterruptedException {
    try (RedisClient observer = RedisClient.create()) {
      List<RedisCommands<String, String>> servers =
          nodes.stream().map(node -> observer.connect(RedisURI.create(node.uri())).sync()).toList();
      servers.forEach(RedisCommands::configResetstat);
      runJobs(nodes.getFirst().uri());
      return servers.stream()
          .map(it -> it.info("stats").replaceFirst("(?s).*connections_received:(\\d+).*", "$1"))
          .map(Long::valueOf)
          .toList();
    }
  }

  private static void runJobs(URI redis) throws InterruptedException {
    CountDownLatch ended = new CountDownLatch(JOBS);
    try (GleanerClient client = Gleaner.connect(redis, redis)) {
      client
          .worker("job-*")
          .concurrency(4)
          .handler((context, item) -> Bytes.EMPTY)
          .onEnd(end -> ended.countDown())
          .start();
      for (int i = 0; i < JOBS; i++) {
        client.job("job-" + i).items(ClientFixture.ids(i % 6 == 0 ? 1_001 : 3)).submit();
      }
      ended.await();
      assertThat(client.jobs("job-*"))
          .hasSize(JOBS)
          .allMatch(job -> job.state() == JobSummary.State.COMPLETE)
          .allSatisfy(job -> client.find(job.name()).orElseThrow().delete());
    }
  }
}
