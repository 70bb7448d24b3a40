package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.redis.RedisLedger;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Deleting a Job makes room, so it must work while Redis is at its maxmemory. */
class FullRedisIT extends ClientFixture {
  private void fillRedis() {
    assertThat(redis.tell("CONFIG SET maxmemory 1")).isEqualTo("+OK");
    assertThat(redis.tell("SET more data")).startsWith("-OOM");
  }

  @Test
  void aWaitingJobIsDeletedWithItsQueueAndItsEntry() {
    Job job = client.job(name).items(ids(2_000)).submit();
    fillRedis();

    job.delete();

    assertThat(isStored(name)).isFalse();
    assertThat(redis.tell("KEYS gleaner:{queue:*")).isEqualTo("*0");
    assertThat(client.servers().index().newestBefore(Long.MAX_VALUE).entries()).isEmpty();
  }

  @Test
  void noJobIsCreated() {
    fillRedis();

    try (RedisLedger ledger = client.servers().ledgers().ledger(name, "")) {
      assertThat(ledger.send(new LedgerRequest.Open("uid", Specs.of("p"))))
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withMessageContaining("out of memory");
    }
  }

  @Test
  void aRunningJobIsDeleted() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    Job job = client.job(name).items(ids(3)).submit();
    worker(client)
        .handler((context, item) -> {
          running.countDown();
          new CountDownLatch(1).await();
          return item;
        })
        .start();
    running.await();
    fillRedis();

    job.delete();

    assertThat(isStored(name)).isFalse();
  }

  @Test
  void aJobIsDeletedAfterRedisHasRestartedFull() {
    Job job = client.job(name).items(ids(3)).lease(SHORT_LEASE).submit();
    redis.kill();
    redis.startAgain();
    fillRedis();

    job.delete();

    assertThat(isStored(name)).isFalse();
  }

  @Test
  void anEndedJobExpires() {
    Job job = client.job(name).items(ids(3)).keepFor(Duration.ofSeconds(2)).submit();
    job.cancel();
    fillRedis();

    worker(client).start();

    await(() -> !isStored(name));
  }
}
