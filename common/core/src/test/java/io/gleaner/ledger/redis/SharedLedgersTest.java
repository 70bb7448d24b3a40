package io.gleaner.ledger.redis;

import static io.gleaner.ledger.redis.OwnRedis.OPEN;
import static io.gleaner.ledger.redis.OwnRedis.ask;
import static io.gleaner.ledger.redis.OwnRedis.claiming;
import static io.gleaner.ledger.redis.OwnRedis.failure;
import static io.gleaner.ledger.redis.OwnRedis.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.HeardHints;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.redis.RedisQueue;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that ledgers which share their connections behave as if each had its own. */
@Timeout(120)
class SharedLedgersTest {
  private final List<AutoCloseable> open = new ArrayList<>();
  private final InstalledRedis server = closing(InstalledRedis.start());
  private final RedisCommands<String, String> redis = commands(server);
  private final SharedLedgers ledgers = client(server.uri());

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  void manyJobsUseTwoConnectionsAndLeaveNoSubscription() {
    long before = connectionsReceived(redis);

    useJobs(ledgers, server.uri(), 30);

    assertThat(connectionsReceived(redis) - before).isEqualTo(2);
    await().until(() -> redis.pubsubChannels().isEmpty());
  }

  @Test
  void queuesInAnotherRedisShareConnectionsToo() {
    InstalledRedis broker = closing(InstalledRedis.start());
    RedisCommands<String, String> other = commands(broker);
    long before = connectionsReceived(other);

    useJobs(ledgers, broker.uri(), 5);

    assertThat(connectionsReceived(other) - before).isEqualTo(2);
    assertThat(other.keys("*queue:*:items")).hasSize(5);
  }

  @Test
  void aClusterGetsTwoConnectionsForEachNodeAndAMovedSlotDisturbsOnlyItsJob() {
    List<InstalledRedis> nodes = InstalledRedis.startCluster();
    nodes.forEach(this::closing);
    InstalledRedis first = nodes.getFirst();
    RedisCommands<String, String> low = commands(first);
    RedisCommands<String, String> high = commands(nodes.getLast());
    SharedLedgers cluster = client(first.uri());
    useJobs(cluster, first.uri(), 10);
    List.of(low, high).forEach(RedisCommands::configResetstat);

    useJobs(cluster, first.uri(), 40);

    assertThat(List.of(low, high))
        .allSatisfy(node -> {
          assertThat(connectionsReceived(node)).isZero();
          assertThat(node.clientList().lines().filter(it -> it.contains("name=shared"))).hasSize(2);
          assertThat(node.info("commandstats")).contains("evalsha").doesNotContain("script|load");
        });

    // The slots of these names are below 8192.
    cluster.ledger("f", "").close();
    RedisLedger moving = cluster.ledgerWithHints("b", "");
    RedisLedger staying = opened(cluster, "c");
    HeardHints ofMoving = hintsOf(moving);
    HeardHints ofStaying = hintsOf(staying);
    assertThat(moving.summary()).isEmpty();
    for (String job : List.of("b", "f")) {
      int slot = low.clusterKeyslot(job).intValue();
      high.clusterSetSlotImporting(slot, low.clusterMyId());
      List.of(high, low).forEach(node -> node.clusterSetSlotNode(slot, high.clusterMyId()));
    }

    assertThat(failure(moving.send(OPEN)).kind()).isEqualTo(ErrorKind.TRANSIENT);
    ofMoving.await("connected");
    assertThat(ask(moving, OPEN)).isInstanceOf(LedgerReply.Opened.class);
    assertThat(failure(moving.barrier())).hasMessageContaining("not confirmed as durable");
    join(moving.barrier());
    join(staying.barrier());
    assertThat(cluster.ledger("f", "").summary()).isEmpty();
    assertThat(ofStaying.heard()).doesNotContain("disconnected");
    assertThat(connectionsReceived(low) + connectionsReceived(high)).isZero();
  }

  @Test
  void eachLedgerHearsItsOwnJobUntilItIsClosed() {
    RedisLedger closed = opened(ledgers, "a");
    HeardHints ofClosed = hintsOf(closed);
    HeardHints ofSame = hintsOf(opened(ledgers, "a"));
    HeardHints ofOther = hintsOf(opened(ledgers, "b"));
    await().until(() -> redis.pubsubChannels().size() == 2);
    closed.close();

    redis.publish("gleaner:{a}:hints", "freed 1");
    redis.publish("gleaner:{b}:hints", "freed 2");

    ofOther.await("freed 2");
    assertThat(ofOther.heard()).doesNotContain("freed 1");
    assertThat(ofSame.heard()).contains("freed 1").doesNotContain("freed 2");
    assertThat(ofClosed.heard()).doesNotContain("freed 1", "disconnected");
  }

  @Test
  void aLedgerOpensAndClosesWhileRedisIsSilent() {
    ledgers.check();
    server.signal("STOP");

    RedisLedger ledger = ledgers.ledgerWithHints("a", "");
    CompletableFuture<LedgerReply> call = ledger.send(OPEN).toCompletableFuture();
    ledger.close();

    assertThat(call).isCompletedExceptionally();
  }

  @Test
  void theFirstBarrierAfterAReconnectIsVoidForEachLedgerThatWasOpen() {
    List<RedisLedger> both = List.of(opened(ledgers, "a"), opened(ledgers, "b"));
    List<HeardHints> heard = both.stream().map(SharedLedgersTest::hintsOf).toList();

    redis.clientKill(KillArgs.Builder.user("default").skipme());

    heard.forEach(each -> each.await("connected"));
    join(opened(ledgers, "c").barrier());
    for (RedisLedger ledger : both) {
      assertThat(failure(ledger.barrier())).hasMessageContaining("not confirmed as durable");
      join(ledger.barrier());
    }
    await().until(() -> redis.publish("gleaner:{b}:hints", "freed 2") == 1);
    heard.getLast().await("freed 2");
    assertThat(heard.getLast().heard()).containsSubsequence("disconnected", "connected");
  }

  @Test
  void onlyTheJobThatHasLostWritesIsRefused() {
    RedisLedger rolledBack = opened(ledgers, "a");
    RedisLedger sound = opened(ledgers, "b");
    join(rolledBack.barrier());
    join(sound.barrier());
    HeardHints heard = hintsOf(sound);

    redis.hset("gleaner:{a}:job", "barriers", "0");
    redis.clientKill(KillArgs.Builder.user("default").skipme());

    heard.await("connected");
    GleanerException refused =
        await()
            .until(
                () -> failure(rolledBack.send(claiming(0))),
                error -> error.kind() != ErrorKind.TRANSIENT);
    assertThat(refused).hasMessageContaining("older state of this Job than it had confirmed");
    assertThat(ask(sound, claiming(0))).isInstanceOf(Exchanged.class);
  }

  @Test
  void troubleWithOneJobLeavesTheOthersConnected() {
    RedisLedger newer = opened(ledgers, "newer");
    RedisLedger broken = opened(ledgers, "broken");
    RedisLedger huge = opened(ledgers, "huge");
    RedisLedger sound = opened(ledgers, "sound");
    HeardHints heard = hintsOf(sound);
    redis.hset("gleaner:{newer}:job", "layout", "999");
    redis.set("gleaner:{broken}:job", "not a hash");
    redis.setbit("gleaner:{huge}:done", 8_000_000, 1);
    redis.configSet("client-output-buffer-limit", "pubsub 100000 0 0");

    assertThatThrownBy(newer::summary).hasMessageContaining("stored by a newer version");
    assertThat(huge.done().cardinality()).isOne();
    CompletionStage<?> earlier = newer.barrier();
    CompletionStage<?> failing = broken.barrier();
    join(sound.barrier());

    join(earlier);
    assertThat(failure(failing).kind()).isEqualTo(ErrorKind.PERMANENT);
    assertThat(heard.heard()).doesNotContain("disconnected");
  }

  @Test
  void barriersShareTheirWaitForAReplicaAndHoldUpNoRequest() {
    List<RedisLedger> many =
        IntStream.range(0, 20).mapToObj(i -> opened(ledgers, "j" + i)).toList();
    redis.configSet("repl-diskless-sync-delay", "0");
    InstalledRedis replica =
        closing(InstalledRedis.start("--replicaof", "127.0.0.1 " + server.port()));
    await().ignoreExceptions().until(() -> redis.info("replication").contains("state=online"));
    replica.signal("STOP");

    List<CompletableFuture<?>> barriers = new ArrayList<>();
    many.forEach(ledger -> barriers.add(ledger.barrier().toCompletableFuture()));
    await().until(() -> redis.info("clients").contains("blocked_clients:1"));

    assertThat(ask(many.getLast(), claiming(0))).isInstanceOf(Exchanged.class);
    assertThat(redis.clientList().lines().filter(it -> it.contains("name=shared"))).hasSize(3);
    assertThat(barriers.getLast()).isNotDone();
    replica.signal("CONT");
    barriers.getLast().join();
    assertThat(redis.info("commandstats")).contains("cmdstat_wait:calls=2,");
  }

  @Test
  void aUserWhoMayNotUnsubscribeKeepsFewUnusedChannels() {
    assertThat(server.tell("ACL SETUSER default -unsubscribe")).isEqualTo("+OK");
    HeardHints heard = hintsOf(opened(ledgers, "kept"));

    for (int i = 0; i < Subscriptions.MAX_UNUSED_CHANNELS; i++) {
      ledgers.ledgerWithHints("job-" + i, "").close();
    }

    await()
        .until(() ->
            redis.pubsubChannels().equals(List.of("gleaner:{kept}:hints"))
                && redis.info("commandstats").contains("cmdstat_subscribe:calls=1002,"));
    redis.publish("gleaner:{kept}:hints", "freed 1");
    heard.await("freed 1");
    assertThat(heard.heard()).doesNotContain("disconnected");
  }

  @Test
  void theLastGoodNodeIsTriedFirst() {
    InstalledRedis first = closing(InstalledRedis.start());
    first.kill();
    String uri = "redis://127.0.0.1:%d,127.0.0.1:%d".formatted(first.port(), server.port());
    RedisLedger ledger = opened(client(URI.create(uri)), "a");
    HeardHints heard = hintsOf(ledger);
    first.startAgain();

    redis.clientKill(KillArgs.Builder.user("default").skipme());

    heard.await("connected");
    assertThat(ledger.summary()).isPresent();
  }

  /** Opens, uses and closes the ledgers and the queues of some Jobs. */
  private static void useJobs(SharedLedgers client, URI broker, int count) {
    for (int i = 0; i < count; i++) {
      String job = "job-%d-of-%d".formatted(i, count);
      try (RedisLedger ledger = opened(client, job);
          RedisQueue queue = RedisQueue.sharing(client, ServerUri.fixed(broker), job)) {
        assertThat(queue.create()).isTrue();
        assertThat(ask(ledger, claiming(0))).isInstanceOf(Exchanged.class);
        join(ledger.barrier());
        ask(ledger, new LedgerRequest.Delete(0));
      }
    }
  }

  private static RedisLedger opened(SharedLedgers client, String job) {
    RedisLedger ledger = client.ledgerWithHints(job, "");
    assertThat(ask(ledger, OPEN)).isInstanceOf(LedgerReply.Opened.class);
    return ledger;
  }

  private static HeardHints hintsOf(RedisLedger ledger) {
    HeardHints heard = new HeardHints();
    ledger.subscribe(heard);
    assertThat(heard.heard()).contains("connected");
    heard.forget();
    return heard;
  }

  private static long connectionsReceived(RedisCommands<String, String> node) {
    return Long.parseLong(
        node.info("stats").replaceFirst("(?s).*total_connections_received:(\\d+).*", "$1"));
  }

  private SharedLedgers client(URI uri) {
    return closing(new SharedLedgers(ServerUri.fixed(uri), "shared"));
  }

  private RedisCommands<String, String> commands(InstalledRedis node) {
    RedisClient client = RedisClient.create(node.uri().toString());
    open.add(() -> client.shutdown(0, 0, TimeUnit.SECONDS));
    return client.connect().sync();
  }

  private <T extends AutoCloseable> T closing(T opened) {
    open.add(opened);
    return opened;
  }
}
