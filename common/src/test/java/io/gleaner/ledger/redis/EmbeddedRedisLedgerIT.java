package io.gleaner.ledger.redis;

import org.junit.jupiter.api.AfterAll;

/** The contract on the Redis that the tests bring along. */
class EmbeddedRedisLedgerIT extends RedisLedgerContract {
  private static final InstalledRedis REDIS = InstalledRedis.start();

  EmbeddedRedisLedgerIT() {
    super(REDIS.uri());
  }

  @AfterAll
  static void stopServer() {
    REDIS.close();
  }
}
