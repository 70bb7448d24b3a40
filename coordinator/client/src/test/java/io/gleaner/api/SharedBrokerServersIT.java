package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.servers.InstalledRabbit;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What the Jobs of a client cost RabbitMQ, if their lists are too long for the ledger. */
@Execution(ExecutionMode.SAME_THREAD)
class SharedBrokerServersIT extends ClientFixture {
  private static final int ITEMS = 1_001;
  private static final int JOBS = 16;

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static InstalledRabbit rabbit;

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
  void manyJobsShareAFewConnectionsAndLeaveNoErrorInTheLog() throws Exception {
    int linesBefore = rabbit.log().size();
    List<JobSummary> ends = new CopyOnWriteArrayList<>();
    worker(client)
        .concurrency(8)
        .handler((context, item) -> {
          if (context.index() == 0) {
            context.more(Bytes.utf8("found"));
          }
          return Bytes.EMPTY;
        })
        .onEnd(ends::add)
        .start();

    try (ExecutorService callers = Executors.newFixedThreadPool(2)) {
      for (Future<?> each :
          IntStream.range(0, JOBS)
              .mapToObj(n -> callers.submit(() -> runAndDelete(name + n, ends)))
              .toList()) {
        each.get();
      }
    }
    client.close();

    assertThat(ends).hasSize(JOBS).allMatch(end -> end.succeeded() == ITEMS + 1);
    List<String> log = rabbit.log().stream().skip(linesBefore).toList();
    assertThat(log).noneMatch(line -> line.contains("[error]"));
    // The client keeps one for consuming, and up to four each for publishing and for requests.
    assertThat(log)
        .filteredOn(line -> line.contains("accepting AMQP connection"))
        .hasSizeBetween(3, 9);
  }

  private void runAndDelete(String jobName, List<JobSummary> ends) {
    Job job = client.job(jobName).items(ids(ITEMS)).submit();
    await(() -> ends.stream().anyMatch(end -> end.name().equals(jobName)));
    job.delete();
  }

  @Test
  void itemsThatADeliveryLimitTakesOutOfTheQueueArePutBack() throws Exception {
    rabbit.ctl("set_policy", prefix, "^gleaner\\." + prefix, "{\"delivery-limit\": 0}");
    Job job = client.job(name).items(ids(ITEMS)).submit();
    CountDownLatch running = new CountDownLatch(1);
    try (RunningWorker first =
        worker(client)
            .handler((context, item) -> {
              running.countDown();
              new CountDownLatch(1).await();
              return Bytes.EMPTY;
            })
            .start()) {
      running.await();
    }
    await(() -> client.servers().queueState(stored(name)).returned() > 0);

    worker(client).start();

    assertThat(job.await().succeeded()).isEqualTo(ITEMS);
    assertThat(ran).containsExactlyInAnyOrderElementsOf(ids(ITEMS));
  }
}
