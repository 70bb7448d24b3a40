package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.servers.InstalledRabbit;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Small Jobs cost no connection, queue or thread of their own, and leave nothing behind. */
@Isolated("It counts the threads and the heap of the whole JVM")
class ManySmallJobsFaultIT extends ClientFixture {
  private static final int JOBS = Integer.getInteger("gleaner.jobs", 10_000);
  private static final int WARM_UP_JOBS = 200;
  private static final int ITEMS = 10;
  private static final int CALLERS = 8;

  /** This is about 200 bytes for each Job. */
  private static final long MAX_HEAP_GROWTH = 2 << 20;

  private static final String TOMBSTONE = ":tombstone";

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static InstalledRabbit rabbit;

  private final Semaphore mayBeOpen = new Semaphore(CALLERS);
  private final LongAdder succeeded = new LongAdder();

  @BeforeAll
  static void start() {
    rabbit = InstalledRabbit.start(Duration.ofMinutes(30));
  }

  @AfterAll
  static void stop() {
    if (rabbit != null) {
      rabbit.close();
    }
  }

  @Override
  URI broker() {
    return URI.create(rabbit.uri());
  }

  @Test
  @Timeout(1_200)
  void theyShareWhatTheClientHasAndLeaveOnlyTombstones() throws IOException {
    RunningWorker worker =
        worker(client)
            .concurrency(CALLERS)
            .handler((context, item) -> Bytes.EMPTY)
            .onEnd(end -> {
              succeeded.add(end.succeeded());
              mayBeOpen.release();
            })
            .start();
    try (RedisClient observer = RedisClient.create(RedisURI.create(redis.uri()));
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
      RedisCommands<String, String> ledger = observer.connect().sync();
      await(() -> worker.state().phase() == WorkerState.Phase.IDLE);
      runUntilDeleted("warm-", WARM_UP_JOBS, callers);
      String churn = brokerChurn();
      String connections = connectionsReceived(ledger);
      List<String> keys = lastingKeys(ledger);
      long heap = usedHeap();
      long threads = startedThreads();

      runUntilDeleted("job-", JOBS, callers);

      // Soft assertions generate classes, which would count as growth.
      long growth = usedHeap() - heap;
      SoftAssertions softly = new SoftAssertions();
      softly.assertThat(startedThreads() - threads).as("started threads").isLessThan(100);
      softly.assertThat(growth).as("growth of the heap").isLessThan(MAX_HEAP_GROWTH);
      softly.assertThat(connectionsReceived(ledger)).isEqualTo(connections);
      softly.assertThat(brokerChurn()).isEqualTo(churn).endsWith("queues 0");
      softly.assertThat(lastingKeys(ledger)).isEqualTo(keys);
      softly.assertAll();
      assertThat(ledger.keys("*" + TOMBSTONE)).isNotEmpty().allMatch(key -> ledger.ttl(key) != -1);
      assertThat(succeeded.sum()).isEqualTo((long) ITEMS * (WARM_UP_JOBS + JOBS));
    }

    client.job(name).items(ids(LARGE)).submit();
    assertThat(brokerChurn()).as("the count sees a large Job").doesNotEndWith("queues 0");
  }

  private void runUntilDeleted(String kind, int count, ExecutorService callers) {
    IntStream.range(0, count)
        .mapToObj(it -> CompletableFuture.runAsync(() -> submit(prefix + kind + it), callers))
        .toList()
        .forEach(CompletableFuture::join);
    await(() -> client.servers().index().newestBefore(Long.MAX_VALUE).entries().isEmpty());
  }

  private void submit(String job) {
    mayBeOpen.acquireUninterruptibly();
    client.job(job).items(ids(ITEMS)).keepFor(Duration.ZERO).submit();
  }

  /** Returns how many connections RabbitMQ has accepted, and how many queues were declared. */
  private static String brokerChurn() throws IOException {
    String expression =
        """
        [Row] = ets:lookup(connection_churn_metrics, node()),
        lists:concat(["connections ", element(2, Row), ", queues ", element(6, Row)]).
        """;
    return rabbit.ctl("eval", expression).replace("\"", "").strip();
  }

  private static String connectionsReceived(RedisCommands<String, String> ledger) {
    return ledger.info("stats").replaceFirst("(?s).*(total_connections_received:\\d+).*", "$1");
  }

  private static List<String> lastingKeys(RedisCommands<String, String> ledger) {
    return ledger.keys("*").stream().filter(key -> !key.endsWith(TOMBSTONE)).sorted().toList();
  }

  private static long startedThreads() {
    return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
  }

  private static long usedHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
