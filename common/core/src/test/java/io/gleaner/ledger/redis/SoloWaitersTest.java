package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SoloWaitersTest {
  private static final String KEY = "gleaner:{job}:";

  @Test
  void theSummaryListsTheLowestThousandWithoutThoseThatAnEarlierReleaseHasEnded() {
    try (InstalledRedis server = InstalledRedis.start();
        RedisLedger ledger = RedisLedgers.connect(server.uri(), "job", "test")) {
      ledger.ask(new LedgerRequest.Open("uid", Specs.of("{}"))).join();
      RedisClient client = RedisClient.create(server.uri().toString());
      try {
        RedisCommands<String, String> redis = client.connect().sync();
        for (int index = 0; index < 1_200; index++) {
          redis.zadd(KEY + "waiters", 0, "solo " + index);
        }
        redis.setbit(KEY + "done", 0, 1);
        redis.hset(KEY + "dead", "1", "a dead letter");
      } finally {
        client.shutdown(0, 0, TimeUnit.SECONDS);
      }

      assertThat(ledger.summary().orElseThrow().soloWaiters())
          .isEqualTo(new SoloWaiters(1_198, LongStream.range(2, 1_002).boxed().toList(), 0));
    }
  }
}
