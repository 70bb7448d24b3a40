package io.gleaner.coordinator.applied.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoreContract;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.redis.InstalledRedis;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the store contract against a real Redis. */
@NullMarked
class RedisStoreTest extends StoreContract {
  private static final InstalledRedis REDIS = InstalledRedis.start();

  private final RedisStore store =
      RedisStore.connect(
          ServerUri.fixed(REDIS.uri()),
          "contract-" + Long.toHexString(System.nanoTime()),
          "contract");

  @Test
  void aDeadLeadersTimeIsNoLongerAfterTheClockWasSetBack() {
    // After the clock is set back, a dead leader's term seems to end later than any real term
    // could.
    assertThat(store.lead("dead", Duration.ofDays(1))).isInstanceOf(LeadReply.Leading.class);

    Duration lasts = Duration.ofMillis(50);
    LeadReply reply = store.lead("next", lasts);
    assertThat(reply).isInstanceOf(LeadReply.LedBy.class);
    while (reply instanceof LeadReply.LedBy other) {
      assertThat(other.waitMillis()).isBetween(1L, lasts.toMillis());
      reply = store.lead("next", lasts);
    }
  }

  @AfterEach
  void disconnect() {
    store.close();
  }

  @AfterAll
  static void stopServer() {
    REDIS.close();
  }

  @Override
  protected ObjectStore objects() {
    return store;
  }

  @Override
  protected WorkerStore workers() {
    return store;
  }
}
