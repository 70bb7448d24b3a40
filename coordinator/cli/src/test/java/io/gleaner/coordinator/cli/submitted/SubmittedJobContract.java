package io.gleaner.coordinator.cli.submitted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.JobSummary.State;
import io.gleaner.api.Result;
import io.gleaner.api.RunningWorker;
import io.gleaner.api.SubmissionBuilder;
import io.gleaner.api.WorkerBuilder;
import io.gleaner.coordinator.cli.monitor.MonitorButtons;
import io.gleaner.coordinator.cli.run.SharedJob;
import io.gleaner.coordinator.cli.run.SharedJob.Outcome;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the Java API, the commands and the monitor promise about a submitted Job, wherever its list
 * is kept. The Job is called "j", and its items are their own indexes.
 */
@Timeout(120)
abstract class SubmittedJobContract {
  private static final Duration SHORT_LEASE = Duration.ofSeconds(3);

  /** The item that fails, blocks or finds others. All other items succeed at once. */
  private static final String SPECIAL = "1";

  @TempDir private Path home;
  private final int size;
  private final InstalledRedis redis = InstalledRedis.start();
  private final URI broker;
  private final GleanerClient client;
  private final SharedServers servers;
  private final Queue<String> succeeded = new ConcurrentLinkedQueue<>();
  private final Queue<JobSummary> ends = new ConcurrentLinkedQueue<>();
  private final Semaphore gate = new Semaphore(0);

  private final WorkHandler succeeds = (context, item) -> item;
  private final WorkHandler blocks =
      (context, item) -> {
        gate.acquire();
        return item;
      };
  private final WorkHandler fails =
      (context, item) -> {
        throw new PermanentFailure("no address");
      };

  record Customer(String name) {}

  SubmittedJobContract(int size, Function<InstalledRedis, URI> broker) {
    this.size = size;
    this.broker = broker.apply(redis);
    this.client = Gleaner.connect(this.broker, redis.uri());
    this.servers =
        new SharedServers(Endpoints.of(this.broker.toString(), redis.uri().toString()), "test");
  }

  @AfterEach
  final void stopEverything() {
    try (redis;
        servers) {
      client.close();
      try (GleanerClient last = Gleaner.connect(broker, redis.uri())) {
        last.find("j").ifPresent(Job::delete);
      }
    }
  }

  @Test
  void aJobIsSubmittedOnceFoundRunAndDeleted() throws InterruptedException {
    Customer customer = new Customer("Ada");
    Job job = job().parameters(customer).submit();
    Job found = client.find("j").orElseThrow();

    assertThat(stored().hasList()).isEqualTo(size <= SmallList.MAX_ITEMS);
    assertThat(List.of(job, found, job().parameters(customer).submit()))
        .extracting(Job::created)
        .containsExactly(true, false, false);
    assertThatThrownBy(() -> job().parameters(customer).items(ids(size + 1)).submit())
        .hasMessageContaining("items");
    assertThat(found.name()).isEqualTo("j");
    assertThat(found.parameters(Customer.class)).isEqualTo(customer);
    assertThat(found.summary().total()).hasValue(size);
    assertThat(found.await(Duration.ofMillis(50))).isEmpty();
    assertThat(found.standstill().orElseThrow().cause()).isEqualTo("NoWorker");
    assertThat(client.standstills()).isEmpty();
    assertThat(client.checkServers()).hasSize(2).last().matches(it -> it.problem().isEmpty());
    assertThatThrownBy(found::results).hasMessageContaining("keeps no results");
    assertThatThrownBy(found::resultsInOrder).hasMessageContaining("keeps no results");
    assertThatThrownBy(() -> found.scale(2)).hasMessageContaining("no run to scale");
    assertThat(placesOfItems()).isNotEmpty();
    found.close();

    start((context, item) -> Bytes.utf8(context.parameters(Customer.class).name()));
    assertEachItemSucceedsOnce(job);
    await(() -> job.summary().endHandled() && placesOfItems().isEmpty());
    assertThat(ends)
        .singleElement()
        .matches(end -> end.parameters(Customer.class).equals(customer));
    assertThat(client.jobs("*")).extracting(JobSummary::state).containsExactly(State.COMPLETE);
    assertThat(client.jobs("j", 1)).hasSize(1);

    job.delete();
    assertThat(client.jobs("*")).isEmpty();
    assertThat(redis.tell("KEYS gleaner:{j}:*")).as("only the tombstone").isEqualTo("*1");
  }

  @Test
  void aFailedItemOutlivesTheListAndIsRetried() throws InterruptedException {
    Job job = client.job("j").items(() -> ids(size).stream()).submit();
    try (RunningWorker first = worker(fails).start()) {
      assertThat(job.await().state()).isEqualTo(State.FAILED);
      await(() -> job.summary().endHandled() && placesOfItems().isEmpty());
    }
    assertThat(job.failures().map(it -> it.index() + " " + it.item() + " " + it.error()))
        .containsExactly("1 1 no address");

    job.retry();
    assertThat(job.failures()).isEmpty();
    start(succeeds);

    assertEachItemSucceedsOnce(job);
    await(() -> job.summary().endHandled() && placesOfItems().isEmpty());
    assertThat(ends).extracting(JobSummary::state).containsExactly(State.FAILED, State.COMPLETE);
  }

  @Test
  void suspendingAndCancellingStopTheRunningItemAndCostNoAttempt() throws InterruptedException {
    Job job = job().maxAttempts(1).submit();
    start(blocks);
    awaitBlocked();

    job.suspend();
    await(() -> !gate.hasQueuedThreads() && job.summary().running() == 0);
    assertThat(job.summary().state()).isEqualTo(State.SUSPENDED);
    job.resume();
    awaitBlocked();
    job.cancel();
    assertThat(job.await().reason()).isEqualTo("Cancelled");
    assertThat(gate.hasQueuedThreads()).isFalse();

    gate.release();
    job.retry();
    assertEveryItemSucceeds(job);
  }

  @Test
  void suspendingAfterRunningItemsLetsThemEnd() throws InterruptedException {
    Job job = job().chunk(0).submit();
    worker(blocks).concurrency(1).start();
    awaitBlocked();

    job.suspendAfterRunningItems();
    await(() -> stored().view().draining());
    gate.release();
    await(() -> job.summary().state() != State.ACTIVE);
    assertThat(succeeded).contains(SPECIAL);

    job.resume();
    assertEachItemSucceedsOnce(job);
  }

  @Test
  void aWaitingAndARunningItemAreCancelledAndRetried() throws InterruptedException {
    Job job = job().submit();
    assertThatThrownBy(() -> job.cancelItems(size)).hasMessageContaining("item");
    job.cancelItems(3);
    start(blocks);
    awaitBlocked();
    run("cancel j --item 2");

    assertThat(job.await().succeeded()).isEqualTo(size - 2);
    assertThat(job.failures().map(it -> it.item() + " " + it.error()))
        .containsExactly("1 cancelled", "3 cancelled");
    assertThat(succeeded).doesNotContain("1", "3");

    gate.release();
    job.retry();
    assertEveryItemSucceeds(job);
  }

  @Test
  void theRateIsChangedWhileItRuns() throws InterruptedException {
    Job job = job().submit();
    job.setRate("1/h");
    assertThat(job().submit().created()).isFalse();
    start(succeeds);
    await(() -> job.summary().succeeded() > 0);
    assertThat(succeeded).hasSize(1);

    run("scale j --rate 2000/s");

    assertEachItemSucceedsOnce(job);
    assertThatThrownBy(() -> job.setRate("none")).hasMessageContaining("has ended");
    assertThatThrownBy(() -> job.setRate("fast")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void deletingWaitsForTheRunningItemAndAnOldHandleLeavesTheNextJobAlone() {
    Job job = job().submit();
    start(blocks);
    awaitBlocked();

    job.delete();

    assertThat(gate.hasQueuedThreads()).isFalse();
    assertThat(client.find("j")).isEmpty();
    assertThat(ends).isEmpty();
    Job next = job().submit();
    job.delete();
    assertThatThrownBy(job::cancel).hasMessageContaining("is gone");
    assertThatThrownBy(job::summary).hasMessageContaining("is gone");
    assertThat(next.summary().state()).isEqualTo(State.ACTIVE);
  }

  @Test
  void foundItemsRunFindOthersAndAreRetried() throws InterruptedException {
    AtomicBoolean broken = new AtomicBoolean(true);
    Job job = job().submit();
    worker(succeeds)
        .handler((context, item) -> {
          if (item.text().equals(SPECIAL)) {
            context.more(Bytes.utf8("a child"));
          } else if (item.text().equals("a child")) {
            context.more(Bytes.utf8("a grandchild"));
          } else if (item.text().equals("a grandchild") && broken.getAndSet(false)) {
            throw new PermanentFailure("broken");
          }
          succeeded.add(item.text());
          return item;
        })
        .start();

    assertThat(job.await().total()).hasValue(size + 2);
    assertThat(job.failures().map(Result::item)).containsExactly("a grandchild");
    job.retry();

    assertThat(job.await().succeeded()).isEqualTo(size + 2);
    assertThat(succeeded).hasSize(size + 2).contains("a child", "a grandchild");
    await(() -> placesOfItems().isEmpty());
  }

  @Test
  void aJobWhoseItemsAllWaitForARetryGetsNoTurnBeforeOneIsDue() throws InterruptedException {
    Job job = job().retryDelay(Duration.ofSeconds(6)).submit();
    WorkHandler failsOnce =
        (context, item) -> {
          if (context.attempt() == 1) {
            throw new IOException("later");
          }
          return item;
        };
    try (RunningWorker first = worker(failsOnce).start()) {
      await(() -> stored().retries() == 1 && stored().done() >= size - 1);
    }
    var waiting = stored();
    long dueAt = waiting.submission().orElseThrow().nextDueAt();

    start(failsOnce);
    Set<Long> turnsBegan = new HashSet<>();
    await(() -> {
      var now = stored();
      now.workers().stream().map(RegisteredWorker::registeredAt).forEach(turnsBegan::add);
      return now.ended();
    });

    assertThat(turnsBegan).noneMatch(time -> time > waiting.now() && time < dueAt);
    assertThat(stored().endedAt()).isGreaterThanOrEqualTo(waiting.openedAt() + 3_000);
    assertEachItemSucceedsOnce(job);
  }

  @Test
  void waitingCostsNoAttempt() throws InterruptedException {
    AtomicInteger calls = new AtomicInteger();
    Job job = job().maxAttempts(1).retryDelay(Duration.ZERO).onExit("75=Wait:50ms").submit();

    start((context, item) -> {
      if (calls.incrementAndGet() <= 2) {
        throw new AttemptFailure(75, "away");
      }
      return item;
    });

    assertEachItemSucceedsOnce(job);
    assertThat(calls).hasValue(3);
  }

  @Test
  void anotherWorkerOvertakesAStraggler() throws InterruptedException {
    Job job = job().speculate().submit();
    worker(blocks).handler(blocks).concurrency(1).start();
    awaitBlocked();

    try (GleanerClient other = Gleaner.connect(broker, redis.uri())) {
      WorkHandler quick = forSpecialItem(succeeds);
      other.worker("j").concurrency(2).handler(quick).start();
      assertEachItemSucceedsOnce(job);
    }
  }

  @Test
  void aDeadlineStopsTheJobAndKeepForDeletesItWithItsItems() {
    job().deadline(Duration.ofSeconds(2)).keepFor(Duration.ZERO).submit();
    start(blocks);

    await(() -> servers.read("j").isEmpty());

    assertThat(ends).extracting(JobSummary::reason).containsExactly("DeadlineExceeded");
    await(() -> placesOfItems().isEmpty());
  }

  /** A replica that dies, without any cleaning up, when it gets the special item. */
  static final class DyingReplica {
    static final int EXIT_CODE = 137;

    private DyingReplica() {}

    public static void main(String[] args) throws InterruptedException {
      Gleaner.connect()
          .worker("j")
          .handler((context, item) -> {
            if (item.text().equals(SPECIAL)) {
              Runtime.getRuntime().halt(EXIT_CODE);
            }
            return item;
          })
          .start()
          .await(Duration.ofMinutes(2));
    }
  }

  @Test
  void theItemsOfAKilledWorkerRunElsewhere() throws Exception {
    Job job = job().lease(SHORT_LEASE).submit();
    ProcessBuilder replica =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                DyingReplica.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile());
    replica.environment().putAll(commands().env());
    assertThat(replica.start().waitFor()).isEqualTo(DyingReplica.EXIT_CODE);

    start(succeeds);

    assertThat(job.await().succeeded()).isEqualTo(size);
    assertThat(succeeded).contains(SPECIAL).doesNotHaveDuplicates();
  }

  @Test
  void redisIsKilledAfterTheSubmissionAndWhileAnItemRuns() throws InterruptedException {
    Job job = job().lease(SHORT_LEASE).submit();
    redis.kill();
    redis.startAgain();
    start(blocks);
    awaitBlocked();

    redis.kill();
    gate.release(size);
    redis.startAgain();

    assertEveryItemSucceeds(job);
    await(() -> !ends.isEmpty());
  }

  @Test
  void theCommandsShowAndControlIt() {
    Job job = job().submit();
    assertThat(run("status j").err()).contains("a worker whose pattern matches");
    assertThat(run("status --servers").out()).containsPattern("j +Waiting");
    assertThat(run("suspend j").err()).doesNotContain("--stay");
    assertThat(job.summary().state()).isEqualTo(State.SUSPENDED);
    assertThat(run("resume j").err()).doesNotContain("--stay");
    run("cancel j");
    assertThat(job.summary().reason()).isEqualTo("Cancelled");
    assertThat(run("retry j").err()).contains("open again");

    try (RunningWorker first = worker(fails).start()) {
      assertThat(commands().gleaner("wait j").code()).isEqualTo(3);
      await(() -> job.summary().endHandled() && placesOfItems().isEmpty());
    }
    assertThat(run("dead-letters j").out()).contains("no address");
    assertThat(run("logs j --item 2").out()).contains("no address");
    assertThat(commands().gleaner("attach j").code()).isEqualTo(3);

    assertThat(run("retry j").err()).contains("1 item put back");
    start(succeeds);
    run("attach j");
    run("wait j");
    assertThat(succeeded).containsExactlyInAnyOrderElementsOf(ids(size));

    run("delete j");
    assertThat(client.jobs("*")).isEmpty();
  }

  @Test
  void commandsThatWouldSealRefillOrReplaceItNameDelete() {
    Job job = job().submit();

    for (String line :
        List.of(
            "seal j",
            "fill --job j ::: b",
            "fill --job j --update ::: b",
            "fill --job j --redo-all ::: b",
            "fill --job j --missing ::: a",
            "run --job j -- echo ::: b",
            "run --job j --refresh -- echo ::: b",
            "run --job j --refresh --dry-run -- echo ::: b")) {
      Outcome refused = commands().gleaner(line);
      assertThat(refused.err()).as(line).contains("was submitted", "gleaner delete j");
      assertThat(refused.code()).as(line).isEqualTo(2);
    }
    Outcome forPython = commands().gleaner("status " + ClientEvents.OPTION + " j --output=json");
    assertThat(forPython.err()).contains("gleaner delete j");
    assertThat(forPython.code()).isEqualTo(1);
    assertThat(job.summary().total()).hasValue(size);
  }

  @Test
  void theCommandThatDeletesItWhileItRunsNeedsACancelOrForce() {
    job().submit();
    start(blocks);
    awaitBlocked();

    assertThat(commands().gleaner("delete j").err()).contains("gleaner cancel j");
    run("delete j --force");

    assertThat(client.find("j")).isEmpty();
  }

  @Test
  void theCommandThatDeletesItMakesRoomInAFullRedis() {
    job().submit();
    SharedJob onRedis = SharedJob.on(redis, home);
    assertThat(onRedis.gleaner("fill --job filled ::: a").code()).isZero();
    assertThat(redis.tell("CONFIG SET maxmemory 1")).isEqualTo("+OK");

    run("delete j");
    assertThat(onRedis.gleaner("delete filled").code()).isZero();

    assertThat(redis.tell("EXISTS gleaner:{j}:job gleaner:{filled}:job")).isEqualTo(":0");
    assertThat(placesOfItems()).isEmpty();
  }

  @Test
  void theCommandOfAWorkerNamesAColumnOfACsvFile() throws IOException {
    Stream<String> rows = ids(size).stream().map(id -> "other," + id);
    Path file =
        Files.write(home.resolve("ids.csv"), Stream.concat(Stream.of("kind,id"), rows).toList());

    assertACommandGetsTheColumnId(client.job("j").itemsFromCsv(file));
  }

  @Test
  void theCommandOfAWorkerNamesAFieldOfJsonItems() {
    assertACommandGetsTheColumnId(
        client.job("j").jsonItems(ids(size).stream().map(id -> Map.of("id", id)).toList()));
  }

  private void assertACommandGetsTheColumnId(SubmissionBuilder described) {
    Job job = described.maxAttempts(1).submit();

    Outcome worker = commands().worker("-c", "4", "--", "test", "{id}", "!=", SPECIAL);

    assertThat(worker.code()).as(worker.err()).isEqualTo(3);
    assertThat(job.summary().succeeded()).isEqualTo(size - 1);
    assertThat(job.failures().map(Result::index)).containsExactly(1L);
  }

  @Test
  void theButtonsOfTheMonitorControlIt() throws InterruptedException {
    Job job = job().submit();
    try (MonitorButtons page = new MonitorButtons("j", servers, commands().env())) {
      for (String stop : List.of("suspend", "finish")) {
        press(page, stop);
        await(() -> job.summary().state() == State.SUSPENDED);
        press(page, "resume");
        await(() -> job.summary().state() == State.ACTIVE);
      }
      press(page, "cancel");
      assertThat(job.await().reason()).isEqualTo("Cancelled");
      press(page, "retry");
      await(() -> job.summary().state() == State.ACTIVE);

      try (RunningWorker first = worker(fails).start()) {
        assertThat(job.await().failed()).isOne();
      }
      await(() -> page.retry(1).contains("1 item put back"));
      await(() -> job.summary().failed() == 0);
      start(succeeds);
      assertEachItemSucceedsOnce(job);
    }
  }

  private static void press(MonitorButtons page, String action) {
    await(() -> page.offered().contains(action));
    page.press(action);
  }

  private SubmissionBuilder job() {
    return client.job("j").items(ids(size));
  }

  private static List<String> ids(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private WorkHandler forSpecialItem(WorkHandler special) {
    return (context, item) -> {
      Bytes output = item.text().equals(SPECIAL) ? special.handle(context, item) : item;
      succeeded.add(item.text());
      return output;
    };
  }

  private WorkerBuilder worker(WorkHandler special) {
    return client
        .worker("j")
        .concurrency(4)
        .drain(Duration.ZERO)
        .handler(forSpecialItem(special))
        .onEnd(ends::add);
  }

  /** Starts a worker, which is closed with the client. */
  private void start(WorkHandler special) {
    worker(special).start();
  }

  private void awaitBlocked() {
    await(gate::hasQueuedThreads);
  }

  private void assertEachItemSucceedsOnce(Job job) throws InterruptedException {
    assertEveryItemSucceeds(job);
    assertThat(succeeded).hasSize(size);
  }

  /** An item that is stopped just as its handler returns may run again. */
  private void assertEveryItemSucceeds(Job job) throws InterruptedException {
    JobSummary end = job.await();
    assertThat(end.state()).isEqualTo(State.COMPLETE);
    assertThat(end.succeeded()).isEqualTo(size);
    assertThat(Set.copyOf(succeeded)).isEqualTo(Set.copyOf(ids(size)));
  }

  private JobSnapshot stored() {
    return servers.read("j").orElseThrow();
  }

  /** Returns the places that hold unfinished items: keys in Redis, or a queue of the Job. */
  private List<String> placesOfItems() {
    String script = "return {ok = table.concat(redis.call('KEYS', ARGV[1]), ' ')}";
    Stream<String> keys =
        Stream.of("gleaner:{j}:list", "gleaner:{j}:schedule", "gleaner:{queue:*")
            .map(pattern -> redis.tell("EVAL \"%s\" 0 %s".formatted(script, pattern)).substring(1))
            .filter(names -> !names.isEmpty());
    return Stream.concat(keys, servers.read("j").flatMap(it -> it.queueSuffix()).stream()).toList();
  }

  private SharedJob commands() {
    return SharedJob.on(redis, home).with("GLEANER_BROKER", broker.toString());
  }

  private Outcome run(String line) {
    Outcome outcome = commands().gleaner(line);
    assertThat(outcome.code()).as("%s: %s", line, outcome.err()).isZero();
    return outcome;
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .ignoreExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }
}
