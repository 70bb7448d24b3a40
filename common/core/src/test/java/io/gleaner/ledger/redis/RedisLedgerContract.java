package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerContract;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.SubmissionTraffic;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the ledger's contract on the Redis server that a subclass names. */
abstract class RedisLedgerContract extends LedgerContract {
  private final String job = "contract-" + Long.toHexString(System.nanoTime());
  private final JobKeys keys = new JobKeys(job);
  private final RedisLedgers ledgers;
  private final RedisClient client;
  private final RedisCommands<byte[], byte[]> redis;

  RedisLedgerContract(URI uri) {
    ledgers = new RedisLedgers(RedisOptions.of(uri, "contract"));
    client = RedisClient.create(uri.toString());
    redis = client.connect(ByteArrayCodec.INSTANCE).sync();
  }

  @BeforeEach
  void startClean() {
    redis.del(keys.ofScripts());
  }

  @AfterEach
  void stop() {
    redis.del(keys.ofScripts());
    redis.del(keys.ofBarrier());
    client.shutdown(0, 0, TimeUnit.SECONDS);
    ledgers.close();
  }

  /** Release 0.7.0 refuses every layout above 9, in Java and in its scripts. */
  @Test
  void aSubmittedJobHasALayoutThatEarlierReleasesRefuse() {
    try (Ledger ledger = connect()) {
      LedgerRequest submit =
          new LedgerRequest.Submit("uid", SubmissionTraffic.specWithLease(LEASE), "a", LEASE, -1);
      ledger.send(submit).toCompletableFuture().join();
    }
    assertThat(redis.hget(keys.named("job"), "layout".getBytes(StandardCharsets.US_ASCII)))
        .asString(StandardCharsets.US_ASCII)
        .isEqualTo("10");
  }

  @Test
  void anyOtherJobHasALayoutThatEarlierReleasesRefuse() {
    try (Ledger ledger = connect()) {
      ledger.send(new LedgerRequest.Open("uid", Specs.of("{}"))).toCompletableFuture().join();
    }
    assertThat(redis.hget(keys.named("job"), "layout".getBytes(StandardCharsets.US_ASCII)))
        .asString(StandardCharsets.US_ASCII)
        .isEqualTo("11");
  }

  @Override
  protected Ledger connect() {
    return ledgers.connect(job);
  }

  /** Moves the time that the scripts see, by changing the ledger's offset from the Redis clock. */
  @Override
  protected void setClock(long millis) {
    byte[] ahead = "clockAhead".getBytes(StandardCharsets.US_ASCII);
    redis.hincrby(keys.named("job"), ahead, millis * 1_000);
  }

  @Override
  protected void pretendRestart() {
    byte[] other = "another process".getBytes(StandardCharsets.US_ASCII);
    redis.hset(keys.named("job"), "runId".getBytes(StandardCharsets.US_ASCII), other);
  }
}
