package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ServerConnector;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.redis.RedisQueue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code gleaner delete} while another machine uses the Job's name. */
@Timeout(120)
class DeleteIT {
  private static final String JOB = "reports";

  @TempDir private Path homes;
  @AutoClose private final InstalledRedis redis = InstalledRedis.start();
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  @Test
  void aJobThatTakesTheNameAsSoonAsItIsFreeKeepsItsQueue() {
    // A queue that still had messages would keep the next fill from starting.
    assertThat(elsewhere("", "fill", "--job", JOB, "--no-seal")).as("%s", said).isZero();

    int code = delete(this::fillElsewhereIfTheNameIsFree);
    fillElsewhereIfTheNameIsFree();

    assertThat(code).as("%s", said).isZero();
    assertThat(queuedItems()).isEqualTo(2);
  }

  @Test
  void aJobThatIsCreatedWhileTheCommandConnectsToTheBrokerKeepsItsQueue() {
    int code = delete(this::fillElsewhereIfTheNameIsFree);

    assertThat(code).as("%s", said).isEqualTo(1);
    assertThat(said.toString(UTF_8)).contains("A new Job named reports");
    assertThat(queuedItems()).isEqualTo(2);
  }

  @Test
  void aJobStaysInTheLedgerUntilItsQueueCanBeDeleted() {
    fillElsewhere("old\n");

    int code =
        delete(() -> {
          throw GleanerException.permanent("The broker refuses the request.");
        });

    assertThat(code).isEqualTo(1);
    assertThat(elsewhere("", "status", JOB)).isZero();
    assertThat(delete(() -> {})).as("%s", said).isZero();
    assertThat(elsewhere("", "status", JOB)).isEqualTo(2);
  }

  private void fillElsewhereIfTheNameIsFree() {
    if (elsewhere("", "status", JOB) == 2) {
      fillElsewhere("a\nb\n");
    }
  }

  private void fillElsewhere(String items) {
    assertThat(elsewhere(items, "fill", "--job", JOB)).as("%s", said).isZero();
  }

  private long queuedItems() {
    try (RedisQueue queue = RedisQueue.connect(ServerUri.fixed(redis.uri()), JOB, "test")) {
      return queue.depth().items();
    }
  }

  private int elsewhere(String input, String... words) {
    return gleaner("there", input, ServerConnector.NETWORK, words);
  }

  /** Deletes the Job, and runs an action before each request to its queue. */
  private int delete(Runnable beforeRequest) {
    return gleaner("here", "", new InterceptedQueue(beforeRequest), "delete", JOB);
  }

  private int gleaner(String machine, String input, ServerConnector connector, String... words) {
    Map<String, String> env =
        Map.of(
            "XDG_STATE_HOME", homes.resolve(machine).toString(),
            "GLEANER_BROKER", redis.uri().toString(),
            "GLEANER_LEDGER", redis.uri().toString());
    return GleanerMain.run(
        words,
        new CliContext(
            env,
            new ByteArrayInputStream(input.getBytes(UTF_8)),
            OutputStream.nullOutputStream(),
            new PrintStream(said, true, UTF_8),
            null,
            new AtomicReference<>(),
            connector));
  }

  private record InterceptedQueue(Runnable beforeRequest) implements ServerConnector {
    @Override
    public LedgerCalls ledger(
        JobServers servers, String name, StopToken stop, UpgradeListener listener) {
      return NETWORK.ledger(servers, name, stop, listener);
    }

    @Override
    public QueueAccess queue(JobServers servers, QueueType type, String role) {
      QueueAccess real = NETWORK.queue(servers, type, role);
      Object admin =
          Proxy.newProxyInstance(
              QueueAdmin.class.getClassLoader(),
              new Class<?>[] {QueueAdmin.class},
              (_, method, arguments) -> {
                if (!method.getName().equals("close")) {
                  beforeRequest.run();
                }
                return method.invoke(real.admin(), arguments);
              });
      return new QueueAccess((QueueAdmin) admin, real.publishers());
    }

    @Override
    public boolean isApplied(JobServers servers) {
      return NETWORK.isApplied(servers);
    }
  }
}
