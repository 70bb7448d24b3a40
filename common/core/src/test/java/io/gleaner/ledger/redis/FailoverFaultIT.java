package io.gleaner.ledger.redis;

import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.redis.OwnRedis.OPEN;
import static io.gleaner.ledger.redis.OwnRedis.ask;
import static io.gleaner.ledger.redis.OwnRedis.claiming;
import static io.gleaner.ledger.redis.OwnRedis.failure;
import static io.gleaner.ledger.redis.OwnRedis.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.Authority.Host;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.HeardHints;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerReply.Opened;
import io.gleaner.ledger.LedgerReply.Recovered;
import io.gleaner.ledger.LedgerReply.Restarted;
import io.gleaner.ledger.LedgerRequest;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.resource.ClientResources;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which of several Redis nodes is used, and what a barrier guarantees after a failover. */
class FailoverFaultIT {
  private static final String TWO_SENTINELS = "redis-sentinel://127.0.0.1:%d,127.0.0.1:%d#main";

  private final List<AutoCloseable> open = new ArrayList<>();
  private final Map<InstalledRedis, RedisCommands<String, String>> talks = new HashMap<>();

  @AfterEach
  void stop() throws Exception {
    for (int last = open.size() - 1; last >= 0; last--) {
      open.get(last).close();
    }
  }

  @Test
  void theNodeThatTakesWritesIsFoundAmongSeveralAndAgainAfterAFailover() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    RedisLedger ledger = connect("redis://127.0.0.1:%d,127.0.0.1:%d", replica, primary);
    workThroughAFailover(
        ledger,
        () -> {
          primary.kill();
          redis(replica).replicaofNoOne();
        });
  }

  @Test
  void aSentinelSaysWhereThePrimaryIs() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    InstalledRedis sentinel = closing(InstalledRedis.startSentinel(primary));
    await().until(() -> redis(sentinel).info("sentinel").contains("slaves=1"));
    RedisLedger ledger = connect("redis-sentinel://127.0.0.1:%d#main", sentinel);
    workThroughAFailover(ledger, primary::kill);
    assertThat(redis(replica).info("replication")).contains("role:master");
  }

  @Test
  void noBarrierPassesOnAPrimaryThatTheSentinelsHaveReplaced() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    InstalledRedis sentinel = patientSentinel(primary);
    RedisLedger ledger = connect("redis-sentinel://127.0.0.1:%d#main", sentinel);
    ask(ledger, OPEN);
    join(ledger.barrier());
    await().until(() -> sentinel.tell("SENTINEL FAILOVER main").equals("+OK"));
    await().ignoreExceptions().until(() -> replica.tell("SET promoted 1").equals("+OK"));
    assertThat(failure(ledger.barrier()).kind()).isEqualTo(ErrorKind.TRANSIENT);
    await().ignoreExceptions().until(() -> ask(ledger, claiming(0)).equals(new Restarted()));
  }

  @Test
  void aClientWithoutBarriersFollowsTheSentinelsBeforeTheOldPrimaryIsDemoted() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    InstalledRedis sentinel = patientSentinel(primary);
    RedisLedger ledger = connect("redis-sentinel://127.0.0.1:%d#main", sentinel);
    ask(ledger, OPEN);
    join(ledger.barrier());
    // The sentinel now watches the replica alone, so it never demotes the old primary.
    sentinel.tell("SENTINEL REMOVE main");
    redis(replica).replicaofNoOne();
    sentinel.tell("SENTINEL MONITOR main 127.0.0.1 " + replica.port() + " 1");
    await().ignoreExceptions().until(() -> ask(ledger, claiming(0)).equals(new Restarted()));
  }

  @Test
  void aSentinelCountsOnlyTheReplicasThatAreNotDown() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    InstalledRedis sentinel = patientSentinel(primary);
    RedisOptions options =
        RedisOptions.of(URI.create("redis-sentinel://127.0.0.1:" + sentinel.port() + "#main"), "t");
    ClientResources resources = ClientResources.create();
    open.add(() -> resources.shutdown().get());
    NodeFinder nodes = new NodeFinder(closing(new PubSubClient(resources, options)), options, null);
    Host named = new Host("127.0.0.1", primary.port());
    assertThat(SentinelPoll.ask(nodes, null).join().view()).contains(new SentinelView(named, 1));
    sentinel.tell("SENTINEL SET main down-after-milliseconds 2000");
    replica.kill();
    await()
        .untilAsserted(() ->
            assertThat(SentinelPoll.ask(nodes, null).join().view())
                .contains(new SentinelView(named, 0)));
    sentinel.kill();
    assertThat(SentinelPoll.ask(nodes, null).join().view()).isEmpty();
  }

  @Test
  void aSentinelThatNamesANodeThatIsGoneIsDisregarded() {
    InstalledRedis gone = started();
    InstalledRedis stale = sentinelOf(gone);
    gone.kill();

    assertUsable(connect(TWO_SENTINELS, stale, sentinelOf(started())));
    assertThatThrownBy(() -> connect("redis-sentinel://127.0.0.1:%d#main", stale))
        .hasMessageContainingAll(":" + gone.port(), "named by", "cannot be reached");
  }

  @Test
  void aSentinelThatNamesAReplicaIsDisregarded() {
    InstalledRedis replica = started("--replicaof", "127.0.0.1 " + started().port());

    assertUsable(connect(TWO_SENTINELS, sentinelOf(replica), sentinelOf(started())));
  }

  @Test
  void twoAddressesOfOneNodeAreOnePrimary() {
    InstalledRedis primary = started();
    InstalledRedis byName =
        started(
            "--sentinel", "--sentinel resolve-hostnames yes", "--sentinel announce-hostnames yes");
    assertThat(byName.tell("SENTINEL MONITOR main localhost " + primary.port() + " 2"))
        .isEqualTo("+OK");

    assertUsable(connect(TWO_SENTINELS, byName, sentinelOf(primary)));
  }

  @Test
  @Timeout(120)
  void aSilentSentinelIsNotAwaitedUntilItsTimeout() {
    InstalledRedis primary = started();
    InstalledRedis silent = sentinelOf(primary);
    silent.signal("STOP");
    URI uri = URI.create(TWO_SENTINELS.formatted(silent.port(), sentinelOf(primary).port()));

    assertUsable(
        closing(new RedisLedgers(RedisOptions.of(uri, "t", Duration.ofHours(1))))
            .connect("faults"));
  }

  @Test
  void aWrongPasswordIsReportedAsSuchBehindSentinels() {
    InstalledRedis sentinel = sentinelOf(started("--requirepass", "right"));

    assertThatThrownBy(() -> connect("redis-sentinel://:wrong@127.0.0.1:%d#main", sentinel))
        .hasMessageContaining("does not accept this user and password");
  }

  @Test
  void noBarrierPassesWhileTwoPrimariesAreNamedButRequestsAreAnswered() {
    InstalledRedis primary = started();
    InstalledRedis rival = started();
    InstalledRedis stale = sentinelOf(rival);
    rival.kill();
    RedisLedger ledger = connect(TWO_SENTINELS, sentinelOf(primary), stale);
    assertUsable(ledger);

    rival.startAgain();
    // A change of the replicas makes the next barrier ask the sentinels.
    replicaOf(primary);

    GleanerException refused = failure(ledger.barrier());
    assertThat(refused.kind()).isEqualTo(ErrorKind.TRANSIENT);
    assertThat(refused)
        .hasMessageContainingAll("different primaries", ":" + primary.port(), ":" + rival.port());
    assertThat(ask(ledger, claiming(0))).isInstanceOf(Exchanged.class);
    rival.kill();
    join(ledger.barrier());
  }

  @Test
  void noBarrierPassesWhenTheSentinelsNameOnlyAnotherNodeThatCannotBeReached() {
    InstalledRedis primary = started();
    InstalledRedis sentinel = sentinelOf(primary);
    RedisLedger ledger = connect("redis-sentinel://127.0.0.1:%d#main", sentinel);
    assertUsable(ledger);
    InstalledRedis unreachable = started();
    unreachable.kill();

    sentinel.tell("SENTINEL REMOVE main");
    sentinel.tell("SENTINEL MONITOR main 127.0.0.1 " + unreachable.port() + " 2");
    replicaOf(primary);

    assertThat(failure(ledger.barrier()).kind()).isEqualTo(ErrorKind.TRANSIENT);
  }

  private static void assertUsable(RedisLedger ledger) {
    assertThat(ask(ledger, OPEN)).isInstanceOf(Opened.class);
    join(ledger.barrier());
  }

  /** Starts a sentinel that keeps naming this node, because it never reaches its quorum. */
  private InstalledRedis sentinelOf(InstalledRedis node) {
    return started("--sentinel", "--sentinel monitor main 127.0.0.1 " + node.port() + " 9");
  }

  /** Starts a sentinel that knows the one replica, and does not mistake a slow node for dead. */
  private InstalledRedis patientSentinel(InstalledRedis primary) {
    InstalledRedis sentinel = closing(InstalledRedis.startSentinel(primary));
    sentinel.tell("SENTINEL SET main down-after-milliseconds 30000");
    await().until(() -> redis(sentinel).info("sentinel").contains("slaves=1"));
    return sentinel;
  }

  @Test
  void aBarrierPassesOnlyWhereAReplicaHasWhatItCovers() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    RedisLedger ledger = connect("redis://127.0.0.1:%d", primary);
    assertThat(ask(ledger, OPEN)).isInstanceOf(Opened.class);
    join(ledger.barrier());
    replica.signal("STOP");
    GleanerException late = failure(ledger.barrier());
    assertThat(late)
        .hasMessageContaining("not confirmed as durable")
        .hasMessageContaining("1 of its replicas");
    assertThat(late.kind()).isEqualTo(ErrorKind.TRANSIENT);
    // Only barriers wait for the replica.
    assertThat(ask(ledger, claiming(0))).isInstanceOf(Exchanged.class);
    replica.signal("CONT");
    await().untilAsserted(() -> join(ledger.barrier()));
  }

  @Test
  void aReplicaThatLackedWhatABarrierCoveredIsNotWorkedWith() {
    InstalledRedis primary = started();
    InstalledRedis replica = replicaOf(primary);
    RedisLedger ledger =
        connect("redis://127.0.0.1:%d,127.0.0.1:%d/?durability=appendonly", primary, replica);
    assertThat(ask(ledger, OPEN)).isInstanceOf(Opened.class);
    join(ledger.barrier());
    // WAIT covers the last write of its own connection and all earlier writes.
    var written = redis(primary);
    written.set("written", "last");
    written.waitForReplication(1, 0);
    // Detach the replica, so that it misses later writes as a lagging replica would.
    redis(replica).replicaofNoOne();
    join(ledger.barrier());
    primary.kill();
    GleanerException refused =
        await()
            .until(
                () -> failure(ledger.send(claiming(0))),
                error -> error.kind() != ErrorKind.TRANSIENT);
    assertThat(refused).hasMessageContaining("older state of this Job than it had confirmed");
  }

  @Test
  void aReplicaAloneIsToldWithWhatToDo() {
    InstalledRedis replica = replicaOf(started());
    GleanerException refused =
        catchThrowableOfType(
            GleanerException.class, () -> connect("redis://127.0.0.1:%d", replica));
    assertThat(refused).hasMessageContaining("is a replica").hasMessageContaining("its primary");
  }

  @Test
  void aClusterIsUsedWhateverTheNameOfTheJobAndGoneOnWithAfterAFailover() {
    InstalledRedis low = started("--cluster-enabled", "yes");
    InstalledRedis high = started("--cluster-enabled", "yes");
    InstalledRedis replica = started("--cluster-enabled", "yes");
    redis(low).clusterAddSlots(IntStream.range(0, 8_192).toArray());
    redis(high).clusterAddSlots(IntStream.range(8_192, 16_384).toArray());
    redis(low).clusterMeet("127.0.0.1", high.port());
    redis(low).clusterMeet("127.0.0.1", replica.port());
    String id = redis(high).clusterMyId();
    await().until(() -> redis(replica).clusterNodes().contains(id));
    await().ignoreExceptions().until(() -> redis(replica).clusterReplicate(id).equals("OK"));
    await().until(() -> redis(high).info("replication").contains("state=online"));
    await().until(() -> redis(low).clusterInfo().contains("cluster_state:ok"));
    // The hash slots of the first two Jobs are below 8192, and those of the others are above.
    for (String job : List.of("b", "c", "a", "d")) {
      RedisLedger ledger = connect("redis://127.0.0.1:%d", job, low);
      assertThat(ask(ledger, OPEN)).as(job).isInstanceOf(Opened.class);
      join(ledger.barrier());
    }
    await().until(() -> redis(replica).clusterInfo().contains("cluster_state:ok"));
    assertThat(RedisLedgers.examine(replica.uri(), InstantSource.system())).isEmpty();
    RedisLedger moving = connect("redis://127.0.0.1:%d", "a", low);
    workThroughAFailover(moving, () -> promote(redis(replica)));
  }

  /**
   * Promotes a replica, with retries. Redis abandons a failover after 5 s without the vote of a
   * primary, which may not know the replica yet.
   */
  private static void promote(RedisCommands<String, String> replica) {
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> {
          if (!isPrimary(replica)) {
            replica.clusterFailover(false);
            await().atMost(Duration.ofSeconds(6)).until(() -> isPrimary(replica));
          }
          return true;
        });
  }

  private static boolean isPrimary(RedisCommands<String, String> node) {
    return node.info("replication").contains("role:master");
  }

  /**
   * Asserts that work confirmed by a barrier survives a failover, and that the rest continues as
   * after a restart.
   */
  private static void workThroughAFailover(RedisLedger ledger, Runnable failover) {
    HeardHints heard = new HeardHints();
    ledger.subscribe(heard);
    ask(ledger, OPEN);
    Exchanged claimed = (Exchanged) ask(ledger, claiming(0));
    Grant grant = new Grant(0, ((Granted) claimed.claims().get(0)).token());
    ask(ledger, new LedgerRequest.Exchange("w", List.of(commit(grant)), List.of()));
    join(ledger.barrier());
    heard.forget();
    failover.run();
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(() -> ask(ledger, claiming(1)).equals(new Restarted()));
    assertThat(failure(ledger.barrier())).hasMessageContaining("not confirmed as durable");
    assertThat(ask(ledger, new LedgerRequest.Recover(true))).isEqualTo(new Recovered(2));
    await().ignoreExceptions().untilAsserted(() -> join(ledger.barrier()));
    assertThat(ledger.summary().orElseThrow().done()).isEqualTo(1);
    assertThat(((Exchanged) ask(ledger, claiming(1))).claims().get(0)).isInstanceOf(Granted.class);
  }

  private RedisLedger connect(String uri, InstalledRedis... nodes) {
    return connect(uri, "faults", nodes);
  }

  private RedisLedger connect(String uri, String job, InstalledRedis... nodes) {
    Object[] ports = List.of(nodes).stream().map(InstalledRedis::port).toArray();
    URI address = URI.create(uri.formatted(ports));
    RedisLedgers ledgers =
        closing(new RedisLedgers(RedisOptions.of(address, "failover", Duration.ofSeconds(2))));
    return ledgers.connect(job);
  }

  private InstalledRedis started(String... settings) {
    return closing(InstalledRedis.start(settings));
  }

  private InstalledRedis replicaOf(InstalledRedis primary) {
    InstalledRedis replica = started("--replicaof", "127.0.0.1 " + primary.port());
    await().until(() -> redis(primary).info("replication").contains("state=online"));
    return replica;
  }

  private RedisCommands<String, String> redis(InstalledRedis server) {
    return talks.computeIfAbsent(
        server,
        asked -> {
          RedisClient client = RedisClient.create(asked.uri().toString());
          client.setOptions(ClientOptions.builder().autoReconnect(false).build());
          open.add(() -> client.shutdown(0, 0, TimeUnit.SECONDS));
          return client.connect().sync();
        });
  }

  private <T extends AutoCloseable> T closing(T opened) {
    open.add(opened);
    return opened;
  }
}
