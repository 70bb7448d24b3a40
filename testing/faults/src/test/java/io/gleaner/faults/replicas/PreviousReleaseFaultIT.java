package io.gleaner.faults.replicas;

import static io.gleaner.faults.replicas.Replicas.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.faults.replicas.Replicas.Replica;
import io.gleaner.worker.handler.PermanentFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica with the jars of 0.7.0 and a client of this version share their servers, as they do
 * during an upgrade or after a rollback.
 *
 * <p>It is skipped unless {@code GLEANER_TEST_OLD_PROGRAM} names that release's launcher.
 */
@Timeout(300)
class PreviousReleaseFaultIT {
  private static final String LAUNCHER =
      System.getenv().getOrDefault("GLEANER_TEST_OLD_PROGRAM", "");
  private static final int OLD_ITEMS = 5;

  private static Servers servers;

  private Replicas replicas;
  private Replica old;
  private GleanerClient client;

  /** The items of 0.7.0 also have a note, which that release's conversion leaves out quietly. */
  public record Order(int id, LocalDate day) {}

  @BeforeAll
  static void startServers() {
    assumeFalse(LAUNCHER.isEmpty(), "skipped: GLEANER_TEST_OLD_PROGRAM names no launcher");
    servers = Servers.start(Servers.Redis.SINGLE);
  }

  @AfterAll
  static void stopServers() {
    if (servers != null) {
      servers.close();
    }
  }

  @BeforeEach
  void startReplicas(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    Path source = Path.of(requireNonNull(getClass().getResource("ReleasedService.java")).toURI());
    Path jars = Path.of(LAUNCHER).toRealPath().resolveSibling("../lib/*");
    replicas = Replicas.in(folder, servers.variables());
    old = replicas.start(List.of("-cp", jars.toString(), source.toString()));
    client = servers.connect();
  }

  @AfterEach
  void stopReplicas() {
    replicas.close();
    client.close();
  }

  @Test
  void aNewClientFinishesRetriesExpiresAndDeletesOldJobsInTheirLayout() throws Exception {
    assertThat(ask("submit up-kept")).isEqualTo("created");
    assertThat(ask("submit-briefly up-expiring")).isEqualTo("created");
    assertThat(client.job("up-kept").jsonItems(orders(1)::stream).submit().created()).isFalse();
    assertThat(client.jobs("up-*")).hasSize(2);
    AtomicBoolean broken = new AtomicBoolean(true);
    List<Integer> failedAttempts = new CopyOnWriteArrayList<>();
    List<String> ends = new CopyOnWriteArrayList<>();

    client
        .worker("up-*")
        .jsonHandler(
            Order.class,
            (context, order) -> {
              if (broken.get() && context.job().equals("up-kept") && order.id() == 0) {
                failedAttempts.add(context.attempt());
                throw new IllegalStateException("broken");
              }
              return order.day().getYear();
            })
        .onEnd(end -> ends.add(end.name() + " " + end.state() + " " + end.succeeded()))
        .start();

    Job kept = client.find("up-kept").orElseThrow();
    awaitHandledEnd(kept);
    assertThat(failedAttempts).as("the attempts that 0.7.0 allows").containsExactly(1, 2, 3);
    assertOld("up-kept", "FAILED");
    eventually(() -> assertNothingIsLeftOf("up-expiring"));

    broken.set(false);
    kept.retry();
    awaitHandledEnd(kept);
    assertOld("up-kept", "COMPLETE");
    assertThat(ends)
        .containsExactlyInAnyOrder(
            "up-expiring COMPLETE 5", "up-kept FAILED 4", "up-kept COMPLETE 5");
    assertThat(ask("jobs up-*")).isEqualTo("[up-kept]");

    kept.delete();
    assertNothingIsLeftOf("up-kept");
    assertThat(ask("submit up-kept")).isEqualTo("created");
  }

  @Test
  void anOldWorkerServesItsOwnJobsAndLeavesNewOnesWaiting() throws Exception {
    ask("serve mix-*");
    List<Job> waiting =
        List.of(
            client.job("mix-small").jsonItems(orders(1_000)).keepFor(Duration.ZERO).submit(),
            client.job("mix-large").jsonItems(orders(1_001)).keepFor(Duration.ZERO).submit());

    for (Job job : waiting) {
      for (String command : List.of("submit ", "find ")) {
        assertThat(ask(command + job.name()))
            .startsWith("JobException: ")
            .contains("another version of Gleaner");
      }
    }
    // Once the worker has served a later Job, it has passed over the new ones.
    assertThat(ask("submit mix-old")).isEqualTo("created");
    assertThat(old.await("onEnd")).isEqualTo("onEnd mix-old COMPLETE " + OLD_ITEMS);
    assertThat(ask("jobs mix-*")).isEqualTo("[mix-old]");
    assertThat(waiting)
        .map(Job::summary)
        .allMatch(job -> job.state() == JobSummary.State.ACTIVE && job.succeeded() == 0);

    List<String> ends = new CopyOnWriteArrayList<>();
    awaitHandledEnd(client.find("mix-old").orElseThrow());
    try (RunningWorker _ =
        client
            .worker("mix-*")
            .jsonHandler(Order.class, (context, order) -> null)
            .onEnd(end -> ends.add(end.name() + " " + end.succeeded()))
            .start()) {
      eventually(() -> assertThat(client.jobs("mix-*")).hasSize(1));
    }
    assertThat(ends).containsExactlyInAnyOrder("mix-small 1000", "mix-large 1001");
    assertThat(old.lines("onEnd")).hasSize(1);
    assertThat(ask("state")).isEqualTo("{}");
    assertThat(old.lines("")).noneMatch(line -> line.matches(".*\\b(WARN|ERROR)\\b.*"));
  }

  @Test
  void afterARollbackAnOldWorkerFinishesAnOldJobThatANewClientHasRetried() throws Exception {
    assertThat(ask("submit back-retried")).isEqualTo("created");
    Job job = client.find("back-retried").orElseThrow();
    try (RunningWorker _ =
        client
            .worker("back-*")
            .concurrency(OLD_ITEMS)
            .handler((context, item) -> {
              throw new PermanentFailure("broken");
            })
            .onEnd(end -> {})
            .start()) {
      awaitHandledEnd(job);
    }
    job.retry();

    ask("serve back-*");

    assertThat(old.await("onEnd")).isEqualTo("onEnd back-retried COMPLETE " + OLD_ITEMS);
  }

  /** Asserts that a Job is stored as 0.7.0 stores it, and that this release reads its state. */
  private void assertOld(String job, String state) throws IOException {
    assertThat(servers.redisCli("HGET", "gleaner:{" + job + "}:job", "layout"))
        .containsExactly("9");
    assertThat(index("all")).anyMatch(entry -> entry.startsWith(job + " "));
    assertThat(index("all-10")).noneMatch(entry -> entry.startsWith(job + " "));
    assertThat(ask("find " + job)).isEqualTo(state);
  }

  private static void assertNothingIsLeftOf(String job) {
    servers.assertNothingIsLeftOf(job);
    assertThat(index("all")).noneMatch(entry -> entry.startsWith(job + " "));
  }

  private static List<String> index(String set) {
    return servers.redisCli("ZRANGE", "gleaner:{submitted:index}:" + set, "0", "-1");
  }

  /** Gives the old replica a command, and returns its answer. */
  private String ask(String command) throws IOException {
    String echo = command + " -> ";
    int earlier = old.lines(echo).size();
    old.tell(command);
    return old.await(echo, earlier).substring(echo.length());
  }

  private static List<Order> orders(int count) {
    return IntStream.range(0, count).mapToObj(id -> new Order(id, LocalDate.EPOCH)).toList();
  }

  private static void awaitHandledEnd(Job job) {
    eventually(() -> assertThat(job.summary().endHandled()).isTrue());
  }
}
