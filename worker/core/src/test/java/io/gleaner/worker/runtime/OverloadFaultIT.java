package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.RedisOptions;
import io.gleaner.ledger.redis.SlowProxy;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemConsumer;
import io.gleaner.queue.amqp.AmqpItemPublisher;
import io.gleaner.queue.amqp.AmqpQueueAdmin;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.amqp.RealBroker;
import io.gleaner.queue.redis.RedisItemConsumer;
import io.gleaner.queue.redis.RedisQueue;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.state.LeaseTerms;
import io.gleaner.worker.state.WorkerSettings;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a Job on far more workers than its Redis can serve, with the default timeouts and lease. The
 * workers reach Redis through a {@link SlowProxy}, while the test fills and watches the Job
 * directly.
 */
@Tag("soak")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class OverloadFaultIT {
  private static final int WORKERS = 50;
  private static final int ITEMS = 200 * Chunk.SIZE;
  private static final Duration TIME_PER_TURN = Duration.ofMillis(10);
  private static final int BYTES_PER_SECOND = 150_000;

  /** A Job that has not ended after this time counts as stalled. */
  private static final Duration STALLED_AFTER = Duration.ofMinutes(10);

  private static final String UID = "uid";

  private final String job = "overload-" + Long.toHexString(System.nanoTime());
  private final InstalledRedis redis = InstalledRedis.start();
  private final RedisLedger ledger = RedisLedgers.connect(redis.uri(), job, "test");
  private final SlowProxy proxy;
  private final RedisLedgers slowLedgers;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  OverloadFaultIT() throws IOException {
    proxy = new SlowProxy(redis.port());
    slowLedgers = new RedisLedgers(RedisOptions.of(proxy.uri(), "worker"));
  }

  @AfterEach
  void stop() throws IOException {
    try (redis;
        ledger;
        proxy;
        slowLedgers) {
      threads.shutdownNow();
    }
  }

  @Test
  void theJobCompletesWithTheQueueInRedis() throws Exception {
    try (RedisQueue queue = RedisQueue.connect(ServerUri.fixed(redis.uri()), job, "test");
        ItemPublisher publisher = queue.publisher(UID, false)) {
      queue.create();
      assertCompletes(
          publisher,
          id ->
              new RedisItemConsumer(ServerUri.fixed(proxy.uri()), job, id, Duration.ofSeconds(10)));
    }
  }

  @Test
  void theJobCompletesWithRabbitMq() throws Exception {
    AmqpConnections broker = AmqpConnections.to(ServerUri.fixed(URI.create(RealBroker.uri())));
    try (QueueAdmin queue =
        new AmqpQueueAdmin(broker.of(job, "test"), QueueType.QUORUM, Notices.NONE)) {
      queue.create();
      try (ItemPublisher publisher =
          new AmqpItemPublisher(broker.of(job, "test"), UID, Notices.NONE)) {
        assertCompletes(publisher, id -> new AmqpItemConsumer(broker.of(job, id)));
      } finally {
        queue.delete();
      }
    }
  }

  /** Redis can serve only half of the heartbeats that all workers together would need. */
  @Test
  void longItemsKeepTheirOnlyAttemptWhenHeartbeatsSaturateRedis() throws Exception {
    int items = 20;
    long leaseMillis = 3_000;
    Executor later = CompletableFuture.delayedExecutor(2 * leaseMillis, TimeUnit.MILLISECONDS);
    try (RedisQueue queue = RedisQueue.connect(ServerUri.fixed(redis.uri()), job, "test");
        ItemPublisher publisher = queue.publisher(UID, false)) {
      queue.create();
      send(
          new LedgerRequest.Open(
              UID, Specs.of("p", leaseMillis, new RetryPolicy(1, 0, 0), -1, -1, -1, -1, false)));
      Function<String, ItemConsumer> consumers =
          id ->
              new RedisItemConsumer(ServerUri.fixed(redis.uri()), job, id, Duration.ofSeconds(10));
      List<Future<ExitCode>> exits =
          IntStream.range(0, items)
              .mapToObj(i -> startWorker("worker-" + i, consumers, FakeHandler.endedBy(later)))
              .toList();
      await().atMost(STALLED_AFTER).until(() -> summary().workers().size() == items);

      proxy.limit(Duration.ofMillis(100), BYTES_PER_SECOND);
      fill(publisher, items, 1);
      await().atMost(STALLED_AFTER).until(() -> summary().ended());

      assertThat(summary().done()).isEqualTo(items);
      proxy.limit(Duration.ZERO, BYTES_PER_SECOND);
      for (Future<ExitCode> exit : exits) {
        assertThat(exit.get()).isEqualTo(ExitCode.COMPLETE);
      }
    }
  }

  private void assertCompletes(ItemPublisher publisher, Function<String, ItemConsumer> consumers)
      throws Exception {
    send(new LedgerRequest.Open(UID, Specs.of("p")));
    List<Future<ExitCode>> exits =
        IntStream.range(0, WORKERS)
            .mapToObj(i -> startWorker("worker-" + i, consumers, FakeHandler.quick()))
            .toList();
    await().atMost(STALLED_AFTER).until(() -> summary().workers().size() == WORKERS);

    proxy.limit(TIME_PER_TURN, BYTES_PER_SECOND);
    long start = System.nanoTime();
    fill(publisher, ITEMS, Chunk.SIZE);
    await()
        .atMost(STALLED_AFTER)
        .pollInterval(Duration.ofSeconds(5))
        .conditionEvaluationListener(condition -> printProgress(start))
        .until(() -> exits.stream().allMatch(Future::isDone));

    for (Future<ExitCode> exit : exits) {
      assertThat(exit.get()).isEqualTo(ExitCode.COMPLETE);
    }
    assertThat(summary().done()).isEqualTo(ITEMS);
    assertThat(ledger.settled().cardinality()).isEqualTo(ITEMS);
  }

  private void printProgress(long start) {
    System.out.printf(
        "%s: %d of %d items done after %d s, with %d connections and %d MB of requests%n",
        job,
        summary().done(),
        ITEMS,
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
        proxy.connections(),
        proxy.requestBytes() / 1_000_000);
  }

  private void fill(ItemPublisher publisher, int items, int perCall) {
    LedgerReply leading = send(new LedgerRequest.Lead("test", STALLED_AFTER.toMillis()));
    long lead = ((LedgerReply.Leading) leading).token();
    for (int first = 0; first < items; first += perCall) {
      publisher.publish(
          LongStream.range(first, first + perCall)
              .mapToObj(index -> new WorkItem(index, Bytes.utf8("item " + index)))
              .toList());
    }
    publisher.flush();
    send(new LedgerRequest.Filled(lead, items, "digest"));
    send(new LedgerRequest.Seal(lead, items));
  }

  private Future<ExitCode> startWorker(
      String id, Function<String, ItemConsumer> consumers, FakeHandler handler) {
    WorkerSettings settings =
        new WorkerSettings(
            id,
            "host",
            1,
            UID,
            1,
            2_000,
            WorkerSettings.DEFAULT_MAX_PARKED,
            WorkerSettings.UNLIMITED,
            WorkerSettings.DEFAULT_POLL_MILLIS,
            WorkerSettings.DEFAULT_MAX_AHEAD,
            WorkerSettings.DEFAULT_BATCH_MILLIS,
            LeaseTerms.FIXED,
            /* keepsItems= */ false);
    Worker worker =
        new Worker(
            job,
            settings,
            1,
            slowLedgers.connect(job),
            spec -> consumers.apply(id),
            handler,
            deadline -> {});
    return threads.submit(() -> worker.run().code());
  }

  private LedgerReply send(LedgerRequest request) {
    return ledger.send(request).toCompletableFuture().join();
  }

  private JobSnapshot summary() {
    return ledger.summary().orElseThrow();
  }
}
