package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.ledger.WriteConditions;
import io.lettuce.core.KillArgs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a reader learns about a Redis that refuses writes, and about workers that cannot work. */
class ServerStateTest extends OwnRedis {
  @Test
  void aFullServerIsReadByNewAndReconnectedClients() {
    assertThat(join(ledger.serverState()).memoryFull()).isFalse();
    join(ledger.barrier());
    redis.configSet("maxmemory", "100000");

    WriteConditions state = readAnew("");
    assertThat(state.memoryFull()).isTrue();
    assertThat(state.maxBytes()).isEqualTo(100_000).isLessThan(state.usedBytes());

    redis.clientKill(KillArgs.Builder.typePubsub());
    heard.await("connected");
    assertThat(ledger.summary()).isPresent();
  }

  @Test
  void aFailedSnapshotIsAnErrorOnlyIfRedisRefusesWrites() throws IOException {
    Files.createDirectory(Path.of(redis.configGet("dir").get("dir"), "dump.rdb"));
    redis.bgsave();
    await().until(() -> redis.info().contains("rdb_last_bgsave_status:err"));
    assertThat(readAnew("").diskError()).isEmpty();

    redis.configSet("save", "3600 1");
    assertThat(readAnew("").diskError()).isEqualTo("it cannot save its snapshot");
    assertThat(failure(ledger.barrier())).hasMessageContaining("MISCONF");

    redis.configSet("stop-writes-on-bgsave-error", "no");
    assertThat(readAnew("").diskError()).isEmpty();
  }

  @Test
  void replicasAreWantedByTheBarrierOrByTheServer() {
    assertThat(readAnew("").lacksReplicas()).isFalse();
    assertThat(readAnew("?durability=replicas:1"))
        .extracting(WriteConditions::replicasWanted, WriteConditions::replicasOnline)
        .containsExactly(1, 0);
    redis.configSet("min-replicas-to-write", "2");
    assertThat(readAnew("").replicasWanted()).isEqualTo(2);
  }

  @Test
  void aBarrierNamesTheMissingReplicaAndPassesOnceItIsThere() {
    URI replicated = URI.create(server.uri() + "?durability=replicas:1");
    redis.configSet("repl-diskless-sync-delay", "0");
    try (RedisLedgers own = new RedisLedgers(options(replicated))) {
      RedisLedger waiting = own.connect(JOB);
      GleanerException missing = failure(waiting.barrier());
      assertThat(missing).hasMessageContaining("replicas:1, but Redis has no replica online");
      assertThat(missing.kind()).isEqualTo(ErrorKind.TRANSIENT);
      try (InstalledRedis replica = InstalledRedis.start()) {
        replica.tell("REPLICAOF 127.0.0.1 " + server.port());
        await().ignoreExceptions().untilAsserted(() -> join(waiting.barrier()));
        assertThat(join(waiting.serverState()).lacksReplicas()).isFalse();
      }
    }
  }

  @Test
  void aServerThatEvictsOtherKeysIsNotFull() {
    assertThat(atTheLimit("volatile-lru", "keys=9,expires=5,avg_ttl=1").memoryFull()).isFalse();
    assertThat(atTheLimit("volatile-lru", "keys=9,expires=0,avg_ttl=0").memoryFull()).isTrue();
    assertThat(atTheLimit("noeviction", "keys=9,expires=5,avg_ttl=1").memoryFull()).isTrue();
  }

  @Test
  void aWorkersErrorIsStoredWithoutItsPassword() {
    WorkerInfo worker = Samples.worker("w").withError("amqp://me:secret@host refuses.\n");
    ask(ledger, new LedgerRequest.Register(worker));
    assertThat(ledger.summary().orElseThrow().workers().get(0).info()).isEqualTo(worker);
    assertThat(worker.error()).startsWith("amqp://host refuses.").doesNotContain("\n");
  }

  @Test
  void theNoteOfAWaitingWorkerExpires() {
    WaitingWorker note = new WaitingWorker("host", "The broker is away.", 1_000);
    join(note.storeIn(ledger.streams()));
    assertThat(join(WaitingWorker.read(ledger.streams(), 2_000))).contains(note);
    assertThat(join(WaitingWorker.read(ledger.streams(), 31_000))).isEmpty();
  }

  private static WriteConditions atTheLimit(String policy, String keys) {
    Map<String, String> info =
        Map.of("maxmemory", "1000", "used_memory", "990", "maxmemory_policy", policy, "db0", keys);
    return ServerStates.of(info, DurabilityPolicy.DEFAULT, 0, "");
  }

  private WriteConditions readAnew(String query) {
    try (RedisLedger reader = RedisLedgers.connect(URI.create(server.uri() + query), JOB, "r")) {
      assertThat(reader.summary()).isPresent();
      return join(reader.serverState());
    }
  }
}
