package io.gleaner.faults.control;

import static io.gleaner.faults.control.RunControlIT.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.amqp.QpidBroker;
import io.gleaner.servers.InstalledRabbit;
import io.gleaner.servers.Promised;
import io.gleaner.servers.RabbitContainer;
import io.gleaner.servers.RabbitServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs one Job in separate parts on RabbitMQ and Redis, as the README describes it.
 *
 * <p>It fills a Job, kills one of its two workers and checks the results. It uses the installed
 * RabbitMQ, or else one from Testcontainers, or else Qpid.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SharedQueueIT extends ShellLines {
  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    started.forEach(Process::destroyForcibly);
  }

  @Test
  @Tag("quick")
  void theItemOfAKilledWorkerIsTakenOverAndEveryItemHasOneResult() {
    try (RabbitServer rabbit = startRabbitMq()) {
      killOneOfTwoWorkers(rabbit == null ? QpidBroker.uri() : rabbit.uri());
    }
  }

  /** Covers what the test above does on a machine without RabbitMQ. */
  @Test
  void theItemOfAKilledWorkerIsAlsoTakenOverOnQpid() {
    killOneOfTwoWorkers(QpidBroker.uri());
  }

  private void killOneOfTwoWorkers(String broker) {
    // The first argument names the worker, whose items wait until a file lets them finish.
    write("item.sh", "echo $2 >>$1.items; until [ -e $1.go ]; do sleep 0.1; done; echo result-$2");
    try (InstalledRedis ledger = InstalledRedis.start()) {
      write(
          "servers", "export GLEANER_BROKER=%s GLEANER_LEDGER=%s".formatted(broker, ledger.uri()));
      assertSucceeds(start("fill --job shared --lease 5s --chunk 0 ::: 1 2 3 4"));
      Process victim = startWorker("victim");
      Process survivor = startWorker("survivor");
      eventually(() -> !lines("victim.items").isEmpty() && !lines("survivor.items").isEmpty());

      victim.destroyForcibly();
      write("survivor.go", "");

      assertSucceeds(survivor);
      assertThat(lines("survivor.items")).containsAll(lines("victim.items"));
      assertSucceeds(start("results shared --keep-order >results"));
      assertThat(lines("results")).containsExactly("result-1", "result-2", "result-3", "result-4");
    }
  }

  private Process startWorker(String name) {
    return start("worker --job shared -c 1 -- sh item.sh " + name + " {}");
  }

  private Process start(String arguments) {
    Process process = shell(". ./servers; exec gleaner " + arguments + " 2>>messages");
    started.add(process);
    return process;
  }

  private void assertSucceeds(Process process) {
    assertThat(exit(process)).as(() -> String.join("\n", lines("messages"))).isZero();
  }

  /** Starts the installed RabbitMQ, or else one in a container. Returns null if neither starts. */
  private static @Nullable RabbitServer startRabbitMq() {
    List<Supplier<RabbitServer>> ways =
        List.of(
            () -> InstalledRabbit.start(Duration.ofMinutes(30)),
            () -> RabbitContainer.start(RabbitContainer.Image.V4_3));
    List<String> reasons = new ArrayList<>();
    for (Supplier<RabbitServer> way : ways) {
      try {
        return way.get();
      } catch (RuntimeException e) {
        reasons.add(String.valueOf(e.getMessage()));
      }
    }
    Promised.failIfPromised(
        "rabbitmq", "RabbitMQ starts neither from an installation nor in a container: " + reasons);
    return null;
  }
}
