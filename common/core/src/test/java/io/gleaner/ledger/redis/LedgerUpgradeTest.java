package io.gleaner.ledger.redis;

import static io.gleaner.ledger.redis.OwnRedis.ask;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Specs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Upgrades Jobs of layout 0 that are too large for one call of the script. The small Jobs that the
 * release itself has stored are opened by {@code UpgradeIT}.
 */
@Timeout(120)
class LedgerUpgradeTest {
  private static final String JOB = "large";
  private static final LedgerSpec SPEC = Specs.chunksOf(Specs.of("parameters"), 0);
  private static final FailedAttempt FAILURE = new FailedAttempt(1, "w", 7, 1234, 0, "exit 7");
  private static final int DELIVERED = 5;

  private final InstalledRedis server = InstalledRedis.start();
  private final RedisClient client = RedisClient.create(server.uri().toString());
  private final JobKeys keys = new JobKeys(JOB);
  private final Map<Long, DeadLetter> deadLetters = new HashMap<>();
  private final List<ItemResult> results = new ArrayList<>();
  private StatefulRedisConnection<byte[], byte[]> connection =
      client.connect(ByteArrayCodec.INSTANCE);
  private RedisCommands<byte[], byte[]> redis = connection.sync();

  @AfterEach
  void stop() {
    client.shutdown(0, 0, TimeUnit.SECONDS);
    server.close();
  }

  /** The first call ends among the dead letters and histories, the second among the results. */
  @ParameterizedTest(name = "after {0} calls")
  @ValueSource(ints = {0, 1, 2})
  void anUpgradeContinuesWhereACrashOfRedisLeftIt(int calls) {
    storeOldJob(1300, 2500, 10);
    for (int call = 0; call < calls; call++) {
      assertThat(callTheScript()).isEqualTo("more");
    }
    connection.close();
    server.kill();
    server.startAgain();
    connection = client.connect(ByteArrayCodec.INSTANCE);
    redis = connection.sync();
    assertThat(RedisLedgers.peek(server.uri(), JOB, "test").orElseThrow().isOlder()).isTrue();

    upgrade();

    assertEveryValueIsConvertedOnce();
  }

  @Test
  void twoProcessesShareAnUpgrade() {
    storeOldJob(1300, 5000, 10);
    assertThat(callTheScript()).isEqualTo("more");

    CompletableFuture<?> other = CompletableFuture.runAsync(this::upgrade);
    upgrade();
    other.join();

    assertEveryValueIsConvertedOnce();
  }

  @Test
  void aFewLargeResultsTakeSeveralCalls() {
    storeOldJob(0, 6, 1 << 20);
    assertThat(callTheScript()).isEqualTo("more");

    upgrade();

    assertEveryValueIsConvertedOnce();
  }

  private void upgrade() {
    RedisLedgers.connect(server.uri(), JOB, "test").close();
  }

  private void assertEveryValueIsConvertedOnce() {
    LedgerState state = RedisDump.read(redis, keys);
    assertThat(state.spec).isEqualTo(SPEC);
    assertThat(state.dead).isEqualTo(deadLetters);
    assertThat(state.results).isEqualTo(results);
    assertThat(state.histories.values())
        .hasSize(deadLetters.size())
        .allSatisfy(history -> assertThat(history.failures()).containsExactly(FAILURE));
    assertThat(redis.llen(keys.named("heads"))).isEqualTo(results.size());
    assertThat(redis.exists(keys.named("upgrade"))).isZero();
    StoredJob job = RedisLedgers.peek(server.uri(), JOB, "test").orElseThrow();
    assertThat(job.layout()).isEqualTo(StoredJob.CURRENT_LAYOUT);
    assertThat(job.deliveredBeforeUpgrade()).hasValue(DELIVERED);
  }

  /** Makes one call, as a process does that is killed before its next one. */
  private String callTheScript() {
    String script = LuaLoader.PACKAGED.load("upgrade-from-0.lua");
    byte[][] names =
        Stream.of(
                "job dead histories results heads workers grants upgrade hints upgraders"
                    .split(" "))
            .map(keys::named)
            .toArray(byte[][]::new);
    List<byte[]> reply = redis.eval(script, ScriptOutputType.MULTI, names, utf8(0), utf8(0));
    return new String(reply.get(0), UTF_8);
  }

  /** Stores dead letters, as many items that wait for a retry, and results, all in layout 0. */
  private void storeOldJob(int failures, int waitingResults, int outputBytes) {
    try (RedisLedger ledger = RedisLedgers.connect(server.uri(), JOB, "test")) {
      assertThat(ask(ledger, new LedgerRequest.Open("uid", SPEC)))
          .isInstanceOf(LedgerReply.Opened.class);
    }
    await().until(() -> redis.publish(keys.named("hints"), utf8("changed")) == 0);
    byte[] job = keys.named("job");
    redis.hdel(job, utf8("layout"));
    redis.hset(job, utf8("spec"), oldSpec(redis.hget(job, utf8("spec"))));
    redis.hset(job, utf8("resultsFrom"), utf8(DELIVERED));
    redis.hset(job, utf8("resultsAdded"), utf8(DELIVERED + waitingResults));

    byte[] failure = pack(1, 7, 1234L, 1, 6, "w", "exit 7");
    IdentityHashMap<byte[], byte[]> dead = new IdentityHashMap<>();
    IdentityHashMap<byte[], byte[]> histories = new IdentityHashMap<>();
    for (long index = 0; index < failures; index++) {
      String item = "bad " + index;
      dead.put(
          utf8(index), pack((byte) 2, 1, 7, 6, 4, failure.length, "exit 7", "tail", failure, item));
      histories.put(utf8(failures + index), pack("1 0 0 0 9 6 exit 7", failure));
      deadLetters.put(
          index, new DeadLetter(Bytes.utf8(item), 1, 7, "exit 7", "tail", List.of(FAILURE)));
    }
    if (failures > 0) {
      redis.hset(keys.named("dead"), dead);
      redis.hset(keys.named("histories"), histories);
    }

    byte[][] values = new byte[waitingResults][];
    String output = "x".repeat(outputBytes);
    for (int i = 0; i < waitingResults; i++) {
      long index = 2L * failures + i;
      String item = "good " + index;
      values[i] =
          pack(
              (byte) 1,
              (byte) 1,
              index,
              1,
              0,
              1000L,
              12L,
              1,
              0,
              item.length(),
              outputBytes,
              "w",
              item,
              output);
      results.add(
          new ItemResult(
              DELIVERED + i,
              index,
              Bytes.utf8(item),
              1,
              "w",
              true,
              0,
              1000,
              12,
              Bytes.utf8(output),
              "",
              OutputFile.NONE,
              List.of()));
    }
    redis.rpush(keys.named("results"), values);
  }

  /** Rearranges a current spec, whose parts {@code upgrade-from-0.lua} describes. */
  private static byte[] oldSpec(byte[] current) {
    int numbers = Integer.BYTES + ByteBuffer.wrap(current).getInt();
    int rules = numbers + 28;
    int limits = rules + Integer.BYTES + ByteBuffer.wrap(current).getInt(rules);
    return pack(
        (byte) 2,
        Arrays.copyOfRange(current, numbers, rules),
        Arrays.copyOfRange(current, limits, limits + 33),
        Arrays.copyOfRange(current, rules, limits),
        Arrays.copyOfRange(current, 0, numbers));
  }

  /** Joins big-endian numbers, texts and bytes. */
  private static byte[] pack(Object... fields) {
    int size = Stream.of(fields).mapToInt(field -> bytes(field).length).sum();
    ByteBuffer packed = ByteBuffer.allocate(size);
    Stream.of(fields).forEach(field -> packed.put(bytes(field)));
    return packed.array();
  }

  private static byte[] bytes(Object field) {
    return switch (field) {
      case Byte number -> new byte[] {number};
      case Integer number -> ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
      case Long number -> ByteBuffer.allocate(Long.BYTES).putLong(number).array();
      default -> field instanceof byte[] bytes ? bytes : utf8(field);
    };
  }

  private static byte[] utf8(Object value) {
    return value.toString().getBytes(UTF_8);
  }
}
