package io.gleaner.coordinator.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.embedded.PrivateServers;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Connects to a Redis that does not answer the first connection in time. */
class FirstConnectionTest {
  private static final Endpoints ENDPOINTS =
      Endpoints.of("redis://localhost:1", "redis://localhost:1");

  private final SlowRedis redis = new SlowRedis();

  @Test
  void aRedisThatThisProcessHasStartedIsTriedAgain() {
    assertThat(servers(redis, () -> {}).summary("run", new StopSignal())).isEmpty();
    assertThat(redis.connections).isEqualTo(2);
  }

  @Test
  void oneThatHasExitedIsNot() {
    Runnable requireUp =
        () -> {
          throw GleanerException.permanent("Redis has exited");
        };

    assertThatThrownBy(() -> servers(redis, requireUp).summary("run", new StopSignal()))
        .hasMessageContaining("has exited");
  }

  @Test
  void aConfiguredServerIsReportedAtOnce() {
    assertThatThrownBy(() -> servers(null, () -> {}).summary("status", new StopSignal()))
        .hasMessageContaining("did not answer");
  }

  private JobServers servers(@Nullable PrivateServers started, Runnable requireUp) {
    return new JobServers(new JobName("j"), ENDPOINTS, started, requireUp, redis);
  }

  private static final class SlowRedis implements Caller, ServerConnector, PrivateServers {
    private int connections;

    @Override
    public LedgerCalls ledger(
        JobServers servers, String name, StopToken stop, UpgradeListener listener) {
      if (++connections == 1) {
        throw GleanerException.unreachable("Redis did not answer", null);
      }
      return new LedgerCalls(new MemoryLedgerServer().connect(), true, stop, this);
    }

    @Override
    public QueueAccess queue(JobServers servers, QueueType type, String role) {
      throw new AssertionError("a summary needs no queue");
    }

    @Override
    public boolean isApplied(JobServers servers) {
      return false;
    }

    @Override
    public ServerConnector connector() {
      return this;
    }

    @Override
    public Map<String, String> env() {
      return Map.of();
    }

    @Override
    public void say(String sentence) {
      throw new AssertionError("one slow connection needs no notice: " + sentence);
    }

    @Override
    public Endpoints endpoints() {
      return ENDPOINTS;
    }

    @Override
    public void requireUp() {}

    @Override
    public boolean openedAlone() {
      return true;
    }

    @Override
    public void close() {}
  }
}
