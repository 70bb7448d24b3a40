package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.submitted.KnownJob;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.handler.PermanentFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Submits, finds and deletes Jobs, as the replicas of a service do. */
class SubmitIT extends ClientFixture {
  /** More items than a submitter reads at once, so that some are published before the list ends. */
  private static final int PUBLISHED_EARLY = 5_000;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CompletableFuture<Boolean> go = new CompletableFuture<>();

  @AfterEach
  void stopThreads() {
    go.complete(true);
    threads.shutdownNow();
  }

  /** Returns a list of "old" items that pauses before its last one until the test lets it go on. */
  private Stream<String> pausingList() {
    return IntStream.rangeClosed(0, PUBLISHED_EARLY)
        .mapToObj(i -> i < PUBLISHED_EARLY || go.join() ? "old" + i : "");
  }

  private void awaitPublished(String job) {
    await(() -> {
      try (var queue = queuesOf(stored(job))) {
        return queue.admin().depth().items() > 0;
      }
    });
  }

  @Test
  void replicasThatSubmitTogetherGetOneJobAndALaterOneReadsNothing() throws Exception {
    AtomicInteger opened = new AtomicInteger();
    AtomicInteger closed = new AtomicInteger();
    Supplier<Stream<String>> growing =
        () -> ids(20 + opened.incrementAndGet()).stream().onClose(closed::incrementAndGet);
    List<Future<Job>> submissions =
        Stream.of(replica(), replica(), replica())
            .map(it -> threads.submit(() -> it.job(name).items(growing).submit()))
            .toList();
    worker(client).concurrency(4).start();

    int created = 0;
    for (Future<Job> each : submissions) {
      assertThat(each.get().await().succeeded()).isEqualTo(21);
      created += each.get().created() ? 1 : 0;
    }
    Job late = client.job(name).items(growing).submit();
    Stream<String> unread = Stream.of("x").onClose(closed::incrementAndGet);
    Job later = client.job(name).items(unread).submit();

    assertThat(created).isEqualTo(1);
    assertThat(List.of(late.created(), later.created())).containsOnly(false);
    assertThat(ran).containsExactlyInAnyOrderElementsOf(ids(21));
    assertThat(opened).hasValue(1);
    assertThat(closed).hasValue(2);
  }

  @Test
  void aListThatThrowsRunsNothingAndLeavesNothing() throws InterruptedException {
    worker(client).start();
    RuntimeException failure = new IllegalStateException("the query has failed");
    CompletableFuture<JobSnapshot> tried = new CompletableFuture<>();
    List<Thread> readers = new CopyOnWriteArrayList<>();
    Supplier<Stream<String>> failing =
        () ->
            IntStream.rangeClosed(0, PUBLISHED_EARLY)
                .mapToObj(i -> {
                  if (i < PUBLISHED_EARLY) {
                    return "old" + i;
                  }
                  readers.add(Thread.currentThread());
                  tried.complete(stored(name));
                  throw failure;
                })
                .onClose(() -> readers.add(Thread.currentThread()));

    assertThatThrownBy(() -> client.job(name).items(failing).submit()).isSameAs(failure);

    assertThat(readers).containsExactly(Thread.currentThread(), Thread.currentThread());
    assertThat(isStored(name)).isFalse();
    assertThat(queuesExist(tried.join())).isFalse();
    client.job(name).items(List.of("new")).submit().await();
    assertThat(ran).containsExactly("new");
  }

  @Test
  void noWorkerOfAnyKindSeesAJobBeforeItsListIsComplete() throws Exception {
    List<String> notices = new CopyOnWriteArrayList<>();
    worker(client).concurrency(4).start();
    Future<Job> submission =
        threads.submit(() -> replica().job(name).items(this::pausingList).submit());
    awaitPublished(name);

    try (RunningWorker ordinary =
        Gleaner.worker(name)
            .servers(broker(), redis.uri())
            .handler(recording)
            .onNotice(notices::add)
            .start()) {
      await(() -> notices.stream().anyMatch(it -> it.startsWith("Waiting for Job")));
      assertThat(ran).isEmpty();
      assertThat(stored(name).workers()).isEmpty();
      assertThat(client.find(name)).isEmpty();
      assertThat(client.jobs(prefix + "*")).isEmpty();

      go.complete(true);
      assertThat(ordinary.await()).isEqualTo(RunningWorker.Outcome.COMPLETE);
    }
    assertThat(submission.get().await().succeeded()).isEqualTo(PUBLISHED_EARLY + 1);
  }

  @Test
  void aSubmitterThatHasLostItsLeadMixesNothingIntoTheWinnersList() throws Exception {
    Future<Job> slow = threads.submit(() -> replica().job(name).items(this::pausingList).submit());
    // The list must have paused. A submitter that is still publishing would notice the deletion,
    // and could take the name again before the winner does.
    await(() -> go.getNumberOfDependents() > 0);
    var first = stored(name);
    try (var ledger = ledgerOf(first)) {
      // The submitter renews its lead, so this may take more than one try.
      await(() -> {
        ledger.send(new LedgerRequest.StepDown(0));
        ledger.send(
            new LedgerRequest.BeginDeletion(LedgerRequest.BeginDeletion.Cause.ABANDONED, 1));
        return stored(name).submission().orElseThrow().deleting();
      });
    }

    Job winner = client.job(name).items(List.of("new")).submit();
    go.complete(true);
    worker(client).start();

    assertThat(winner.created()).isTrue();
    assertThat(slow.get().created()).isFalse();
    assertThat(slow.get().await().succeeded()).isEqualTo(1);
    assertThat(ran).containsExactly("new");
    assertThat(queuesExist(first)).isFalse();
  }

  @Test
  void aSubmissionStartsOverIfItsTryIsRemovedAndOnlyASupplierAllowsThat() throws Exception {
    AtomicInteger opened = new AtomicInteger();
    Supplier<Stream<String>> list =
        () -> opened.incrementAndGet() == 1 ? pausingList() : Stream.of("new");
    Future<Job> supplied = threads.submit(() -> client.job(name).items(list).submit());
    Future<Job> streamed =
        threads.submit(() -> client.job(name + "2").items(pausingList()).submit());
    for (String job : List.of(name, name + "2")) {
      awaitPublished(job);
      new ClientJob(client, new KnownJob(stored(job), Bytes.EMPTY), false).delete();
    }
    go.complete(true);

    assertThat(supplied.get().created()).isTrue();
    assertThat(supplied.get().summary().total()).hasValue(1);
    assertThatThrownBy(streamed::get)
        .cause()
        .isInstanceOf(ServersUnavailableException.class)
        .hasMessageContaining("Supplier");
    assertThat(isStored(name + "2")).isFalse();
  }

  @Test
  void anEmptyListIsACompleteJob() throws InterruptedException {
    Job job = client.job(name).items(List.of()).submit();

    assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
    assertThat(client.job(name).items(Stream.of("a")).submit().summary().total()).hasValue(0);
  }

  record Order(ZonedDateTime at) {}

  @Test
  @Tag("queue-independent")
  void suppliedJsonItemsKeepTheirZone() throws InterruptedException {
    Order order = new Order(ZonedDateTime.parse("2027-01-01T00:30+01:00[Europe/Berlin]"));
    List<Order> received = new CopyOnWriteArrayList<>();
    worker(client).jsonHandler(Order.class, (context, it) -> received.add(it)).start();

    client.job(name).jsonItems(() -> Stream.of(order)).submit().await();

    assertThat(received).containsExactly(order);
  }

  @Test
  @Tag("queue-independent")
  void mistakesAreRefusedByName() {
    assertThatThrownBy(() -> client.job(name).submit()).hasMessageContaining("no items");
    assertThatThrownBy(() -> client.job(name).items(ids(1)).maxAttempts(0).submit())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("maxAttempts");
    assertThatThrownBy(() -> client.job(name).items(List.of(new int[] {1})))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("int[]", "jsonItems");
    assertThatThrownBy(() -> client.job(name).items(Stream.of(new Object())).submit())
        .hasMessageContaining("jsonItems");
    assertThatThrownBy(() -> client.job(name).parameters("x".repeat(64 << 10)))
        .hasMessageContaining("64 KiB");
    assertThatThrownBy(() -> client.worker("a*b")).isInstanceOf(IllegalArgumentException.class);
    assertThat(isStored(name)).isFalse();
  }

  @Test
  void aSubmittedJobAndAnotherKindNeverShareAName(@TempDir Path home) {
    client.job(name).items(List.of()).submit();
    Gleaner.job(name + "2")
        .servers(broker(), redis.uri())
        .stateHome(home)
        .items(ids(2))
        .fill()
        .close();

    assertThatThrownBy(() ->
            Gleaner.job(name)
                .servers(broker(), redis.uri())
                .stateHome(home)
                .items(ids(1))
                .redoAll()
                .fill())
        .hasMessageContaining("gleaner delete " + name);
    assertThatThrownBy(() ->
            Gleaner.job(name)
                .servers(broker(), redis.uri())
                .stateHome(home)
                .items(ids(1))
                .handler(recording)
                .start())
        .hasMessageContaining("gleaner delete " + name);
    assertThatThrownBy(() -> client.job(name + "2").items(ids(2)).submit())
        .isExactlyInstanceOf(JobException.class)
        .hasMessageContaining("was not submitted");
    assertThat(client.jobs(prefix + "*")).extracting(JobSummary::name).containsExactly(name);
    Job filled = client.find(name + "2").orElseThrow();
    assertThat(filled.summary().total()).hasValue(2);
    filled.delete();
    assertThat(client.find(name + "2")).isEmpty();
  }

  @Test
  @Tag("queue-independent")
  void jobsAreListedByPatternWithTheNewestFirst() {
    for (String job : List.of("export-b", "report", "export-a", "export-c")) {
      client.job(prefix + job).items(ids(1)).submit();
    }
    client.find(prefix + "export-a").orElseThrow().delete();

    assertThat(client.jobs(prefix + "export-*"))
        .extracting(JobSummary::name)
        .containsExactly(prefix + "export-c", prefix + "export-b");
    assertThat(client.jobs("*", 2))
        .extracting(JobSummary::name)
        .containsExactly(prefix + "export-c", prefix + "report");
    assertThat(client.jobs(prefix + "report")).hasSize(1);
    assertThat(client.jobs(prefix + "export")).isEmpty();
  }

  @Test
  @Tag("queue-independent")
  void aFailureCanBeWrittenAsJson() throws Exception {
    worker(replica())
        .handler((context, item) -> {
          throw new PermanentFailure("no address");
        })
        .start();
    Job job = client.job(name).items(List.of("bad")).submit();
    job.await();

    assertThat(new JsonMapper().writeValueAsString(job.failures().toList()))
        .contains("\"item\":\"bad\"", "\"error\":\"no address\"", "PermanentFailure");
  }

  @Test
  @Tag("queue-independent")
  void aCallEndsIfRedisStaysAwayOrItsThreadIsInterrupted() throws Exception {
    Job job = client.job(name).items(ids(1)).submit();
    redis.kill();
    try {
      GleanerClient impatient =
          replica(new GleanerClient(endpoints(), Json.STANDARD, Duration.ofSeconds(1)));
      assertThatThrownBy(() -> impatient.job(name).items(ids(1)).submit())
          .isInstanceOf(ServersUnavailableException.class)
          .hasMessageContaining("Redis at");

      CompletableFuture<Thread> caller = new CompletableFuture<>();
      Future<Boolean> keptStatus =
          threads.submit(() -> {
            caller.complete(Thread.currentThread());
            assertThatThrownBy(job::summary).isExactlyInstanceOf(JobException.class);
            return Thread.interrupted();
          });
      await(() -> caller.get().getState() == Thread.State.TIMED_WAITING);
      caller.get().interrupt();
      assertThat(keptStatus.get()).isTrue();
      assertThat(job.await(Duration.ofMillis(50))).isEmpty();
    } finally {
      redis.startAgain();
    }

    assertThat(job.summary().total()).hasValue(1);
    client.close();
    assertThatThrownBy(job::summary).isInstanceOf(IllegalStateException.class);
  }
}
