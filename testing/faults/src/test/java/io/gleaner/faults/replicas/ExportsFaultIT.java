package io.gleaner.faults.replicas;

import static io.gleaner.faults.replicas.Replicas.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobException;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.api.ServersUnavailableException;
import io.gleaner.api.WorkerState.Phase;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.replicas.Replicas.Replica;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.redis.InstalledRedis;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Submitted Jobs share their replicas, outlive one of them and a crash of Redis, and meet a broker
 * that cannot take them.
 *
 * <p>It runs several JVMs, with a RabbitMQ and a Redis Cluster of its own.
 */
@Timeout(600)
class ExportsFaultIT {
  private static final int LARGE = 1_000_000;
  private static final int SMALL = 20;

  /** The smallest number of items for which a Job needs a queue. */
  private static final int QUEUED = SmallList.MAX_ITEMS + 1;

  private static Servers servers;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @BeforeAll
  static void startServers() {
    servers = Servers.start(Servers.Redis.CLUSTER);
  }

  @AfterAll
  static void stopServers() {
    if (servers != null) {
      servers.close();
    }
  }

  @Test
  void smallJobsEndLongBeforeALargeOneAndLeaveNoQueues() throws Exception {
    try (Replicas replicas = Replicas.in(folder, servers.variables());
        GleanerClient client = servers.connect()) {
      Replica first = replicas.start(ExportService.class, "export-*");
      Replica second = replicas.start(ExportService.class, "export-*");
      Job large = submit(client, "export-large", LARGE);
      first.await("started");
      second.await("started");
      eventually(() -> assertThat(large.summary().succeeded()).isPositive());

      List<String> ends =
          IntStream.range(0, 200)
              .mapToObj(number -> submit(client, "export-small-" + number, SMALL))
              .map(job -> endOf(job, SMALL))
              .toList();

      eventually(() -> assertThat(ends(first, second)).hasSameElementsAs(ends));
      assertThat(large.summary().succeeded()).isLessThan(LARGE / 2);
      eventually(() -> assertThat(servers.queues("export-small-")).isEmpty());
      assertThat(servers.queues("export-large")).isNotEmpty();

      first.proceed();
      second.proceed();
      eventually(
          () -> assertThat(ends(first, second)).contains("onEnd export-large COMPLETE " + LARGE));
      eventually(() -> assertThat(servers.queues("export-")).isEmpty());
      assertThat(ends(first, second)).doesNotHaveDuplicates();
    }
  }

  @Test
  void jobsOfBothSizesAreSubmittedAndFinishedWhileEachNodeOfRedisIsKilled() throws Exception {
    List<String> ends = new CopyOnWriteArrayList<>();
    AtomicBoolean enough = new AtomicBoolean();
    try (Replicas replicas = Replicas.in(folder, servers.variables());
        GleanerClient client = servers.connect();
        ExecutorService requests = Executors.newSingleThreadExecutor()) {
      Replica first = replicas.start(ExportService.class, "crash-*");
      Replica second = replicas.start(ExportService.class, "crash-*");
      first.await("started");
      second.await("started");
      Future<?> submitting =
          requests.submit(() -> {
            for (int round = 0; !enough.get(); round++) {
              // A small collection is stored in one step, and a supplier's list in two.
              ends.add(
                  endOf(
                      client.job("crash-whole-" + round).items(ids(SMALL).toList()).submit(),
                      SMALL));
              ends.add(endOf(submit(client, "crash-small-" + round, SMALL), SMALL));
              ends.add(endOf(submit(client, "crash-queued-" + round, QUEUED), QUEUED));
            }
          });

      try {
        for (InstalledRedis node : servers.nodes()) {
          int before = ends.size();
          eventually(() -> assertThat(ends.size() > before + 6 || submitting.isDone()).isTrue());
          node.kill();
          node.startAgain();
        }
      } finally {
        enough.set(true);
      }
      submitting.get();

      // An end is handled again if Redis was killed before it had recorded the first time.
      eventually(() -> assertThat(ends(first, second)).hasSameElementsAs(ends));
      eventually(() -> assertThat(servers.queues("crash-")).isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {SMALL, QUEUED})
  void aReplicaThatIsKilledInsideOnEndIsCoveredByAnother(int items) throws Exception {
    String name = "mail-" + items;
    try (Replicas replicas = Replicas.in(folder, servers.variables());
        GleanerClient client = servers.connect()) {
      Replica hanging = replicas.start(ExportService.class, name, ExportService.HANGS);
      submit(client, name, items);
      String end = hanging.await("onEnd");
      Replica other = replicas.start(ExportService.class, name);
      other.await("started");
      assertThat(other.lines("onEnd")).isEmpty();

      hanging.end(Signal.KILL);

      assertThat(other.await("onEnd"))
          .isEqualTo(end)
          .isEqualTo("onEnd " + name + " COMPLETE " + items);
      eventually(() -> assertThat(servers.queues(name)).isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reject-publish", "drop-head"})
  void aListThatAPolicyDoesNotAllowLeavesNothing(String overflow) throws Exception {
    String name = "limited-" + overflow;
    String policy = "{\"max-length\": 10, \"overflow\": \"%s\"}".formatted(overflow);
    try (GleanerClient client = servers.connect()) {
      servers.rabbitmqctl("set_policy", name, name, policy);

      assertThatThrownBy(() -> submit(client, name, LARGE))
          .isInstanceOf(JobException.class)
          .isNotInstanceOf(ServersUnavailableException.class)
          .hasMessageContaining("cannot hold the list");

      servers.assertNothingIsLeftOf(name);
      servers.rabbitmqctl("clear_policy", name);
      assertCanBeSubmitted(client, name);
    }
  }

  @Test
  void aSubmissionDuringAMemoryAlarmGivesUpAndLeavesNothing() throws Exception {
    try (GleanerClient client = servers.connect()) {
      servers.rabbitmqctl("set_vm_memory_high_watermark", "absolute", "1MB");
      try {
        eventually(() -> assertThat(servers.rabbitmqctl("status")).contains("Memory alarm"));
        long began = System.nanoTime();

        assertThatThrownBy(() -> submit(client, "alarmed", LARGE))
            .isInstanceOf(ServersUnavailableException.class)
            .hasMessageContaining("memory");

        assertThat(Duration.ofNanos(System.nanoTime() - began))
            .isBetween(Duration.ofSeconds(30), Duration.ofSeconds(50));
        // The scratch queue of the redelivery check cannot be deleted now, and expires after 60 s.
        eventually(() -> servers.assertNothingIsLeftOf("alarmed"));
      } finally {
        servers.rabbitmqctl("set_vm_memory_high_watermark", "0.4");
      }
      assertCanBeSubmitted(client, "alarmed");
    }
  }

  @Test
  void aWorkerStartsWhileTheBrokerIsDownAndSaysSo() throws Exception {
    servers.backend().broker().stop();
    try (GleanerClient client = servers.connect()) {
      RunningWorker worker;
      try {
        worker = serve(client, "early");
        String port = Integer.toString(servers.backend().broker().port());
        eventually(() -> assertThat(worker.state().problem()).contains(port));
        assertThat(worker.state().phase()).isEqualTo(Phase.DISCONNECTED);
        assertThat(worker.state().problem()).doesNotContain(servers.backend().secret());
      } finally {
        servers.backend().broker().start();
      }

      eventually(() -> assertThat(worker.state().phase()).isEqualTo(Phase.IDLE));
      assertThat(submit(client, "early", QUEUED).await().succeeded()).isEqualTo(QUEUED);
    }
  }

  private static void assertCanBeSubmitted(GleanerClient client, String name) throws Exception {
    Job job = submit(client, name, QUEUED);
    assertThat(job.created()).isTrue();
    try (RunningWorker worker = serve(client, name)) {
      JobSummary end = job.await();
      assertThat(end.state()).isEqualTo(JobSummary.State.COMPLETE);
      assertThat(end.succeeded()).isEqualTo(QUEUED);
    }
  }

  private static Job submit(GleanerClient client, String name, int items) {
    return client.job(name).items(() -> ids(items)).submit();
  }

  private static Stream<Integer> ids(int count) {
    return IntStream.range(0, count).boxed();
  }

  /** Returns the line that a replica prints when all items of a new Job have succeeded. */
  private static String endOf(Job job, int items) {
    assertThat(job.created()).isTrue();
    return "onEnd %s COMPLETE %s".formatted(job.name(), items);
  }

  private static RunningWorker serve(GleanerClient client, String pattern) {
    return client.worker(pattern).handler((context, item) -> Bytes.EMPTY).start();
  }

  private static List<String> ends(Replica... replicas) {
    return Stream.of(replicas).flatMap(replica -> replica.lines("onEnd").stream()).toList();
  }
}
