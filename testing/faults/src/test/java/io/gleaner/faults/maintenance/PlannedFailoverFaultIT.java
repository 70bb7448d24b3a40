package io.gleaner.faults.maintenance;

import static io.gleaner.faults.maintenance.RedisNodes.await;
import static io.gleaner.faults.maintenance.RedisNodes.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import io.gleaner.faults.servers.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Moves the ledger's primary while a Job is being filled, worked on and collected.
 *
 * <p>{@code GLEANER_TEST_FAILOVERS} sets the number of Sentinel failovers, which is two by default.
 */
class PlannedFailoverFaultIT {
  /** Each failover takes about half a minute. */
  private static final int FAILOVERS =
      Integer.parseInt(System.getenv().getOrDefault("GLEANER_TEST_FAILOVERS", "2"));

  private static Backend backend;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private RedisNodes nodes;

  @BeforeAll
  static void startBroker() {
    Optional<String> missing = NativeBackend.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
    backend = NativeBackend.create(Fsync.ALWAYS);
    backend.broker().start();
  }

  @AfterAll
  static void stopBroker() {
    if (NativeBackend.missing().isEmpty()) {
      backend.close();
    }
  }

  @BeforeEach
  void prepareNodes() {
    nodes = new RedisNodes(folder);
  }

  @AfterEach
  void stopNodes() {
    nodes.close();
  }

  @Test
  void sentinelFailoversUnderLoadLoseNothing() throws Exception {
    Sentinels sentinels = new Sentinels(nodes, nodes.startGroup(2));
    survive(sentinels.uri(""), FAILOVERS, sentinels::failOver);
  }

  @ParameterizedTest
  @CsvSource({
    "1, ''",
    "1, ?durability=replicas:1",
    "2, ?durability=replicas:1",
    "2, ?durability=replicas:2"
  })
  @Tag("soak")
  void aSentinelFailoverLosesNothingInOtherSetups(int replicas, String query) throws Exception {
    Sentinels sentinels = new Sentinels(nodes, nodes.startGroup(replicas));
    survive(sentinels.uri(query), 1, sentinels::failOver);
  }

  @Test
  void aJobWaitsAndSaysSoWhileTheSentinelsNameTwoPrimaries() throws Exception {
    int outdated = nodes.startServer();
    List<Integer> sentinels =
        List.of(nodes.startSentinel(outdated), nodes.startSentinel(nodes.startServer()));
    String ledger = "redis-sentinel://" + RedisNodes.hosts(sentinels) + "#main";

    try (SteadyJob job = SteadyJob.asRun(folder, "disputed", servers(ledger))) {
      await(
          "the run says why it waits",
          () -> job.messages("coordinator").contains("name different primaries"));
      assertThat(send(outdated, "DBSIZE")).isEqualTo("0");
      nodes.kill(outdated);

      job.awaitProgress();
      job.finish();
    }
  }

  @Test
  void aJobContinuesWhileItLosesItsReplicasForGood() throws Exception {
    List<Integer> group = nodes.startGroup(2);
    var replicas = group.listIterator(1);
    survive(new Sentinels(nodes, group).uri(""), 2, () -> nodes.kill(replicas.next()));
  }

  @Test
  @Tag("soak")
  void theFailoverCommandLosesNothing() throws Exception {
    List<Integer> group = nodes.startGroup(1);
    survive("redis://" + RedisNodes.hosts(group), 2, () -> swapRoles(group, false));
  }

  @Test
  @Tag("soak")
  void aClusterFailoverLosesNothing() throws Exception {
    List<Integer> group = List.of(startClusterNode(), startClusterNode());
    int primary = group.get(0);
    int replica = group.get(1);
    String busPort = send(primary, "CONFIG GET cluster-port").lines().toList().get(1);
    send(primary, "CLUSTER ADDSLOTSRANGE 0 16383");
    send(replica, "CLUSTER MEET 127.0.0.1 " + primary + " " + busPort);
    String follow = "CLUSTER REPLICATE " + send(primary, "CLUSTER MYID");
    await("the replica has joined", () -> send(replica, follow).equals("OK"));
    await("the cluster is up", () -> send(primary, "CLUSTER INFO").contains("cluster_state:ok"));
    await("the replica is known", () -> send(primary, "CLUSTER NODES").contains("slave"));
    RedisNodes.awaitReplicas(primary, 1);
    survive("redis://" + RedisNodes.hosts(group), 2, () -> swapRoles(group, true));
  }

  private int startClusterNode() throws IOException {
    return nodes.startServer("cluster-enabled yes", "cluster-port " + Ports.reserve());
  }

  private static void swapRoles(List<Integer> pair, boolean inCluster) {
    int replica = pair.get(send(pair.get(0), "ROLE").startsWith("master") ? 1 : 0);
    int primary = pair.get(1 - pair.indexOf(replica));
    assertThat(inCluster ? send(replica, "CLUSTER FAILOVER") : send(primary, "FAILOVER"))
        .isEqualTo("OK");
    RedisNodes.awaitReplicas(replica, 1);
  }

  private static Map<String, String> servers(String ledger) {
    String broker = backend.brokerUri("127.0.0.1:" + backend.broker().port());
    return Map.of("GLEANER_BROKER", broker, "GLEANER_LEDGER", ledger);
  }

  private void survive(String ledger, int times, Runnable maintenance) throws Exception {
    // The tests share the broker, so each Job needs a name of its own.
    try (SteadyJob job = SteadyJob.inParts(folder, "job" + System.nanoTime(), servers(ledger))) {
      job.awaitProgress();
      for (int done = 0; done < times; done++) {
        maintenance.run();
        job.awaitProgress();
      }
      job.finish();
    }
  }
}
