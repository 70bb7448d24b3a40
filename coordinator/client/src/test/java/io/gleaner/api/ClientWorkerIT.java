package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.JobSummary.State;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the workers of clients, which serve many Jobs and do a coordinator's work for them. */
class ClientWorkerIT extends ClientFixture {
  private final List<JobSummary> ends = new CopyOnWriteArrayList<>();
  private final AtomicBoolean broken = new AtomicBoolean(true);
  private final WorkHandler failingWhileBroken =
      (context, item) -> {
        if (broken.get() && item.text().equals("1")) {
          throw new PermanentFailure("broken");
        }
        return recording.handle(context, item);
      };

  @Test
  void smallJobsEndWhileALargeOneRunsAndTogetherTheyKeepToTheConcurrency() throws Exception {
    AtomicInteger running = new AtomicInteger();
    AtomicInteger peak = new AtomicInteger();
    Semaphore largeItems = new Semaphore(0);
    Map<String, Integer> attempts = new ConcurrentHashMap<>();
    RunningWorker worker =
        worker(client)
            .concurrency(3)
            .onEnd(ends::add)
            .handler((context, item) -> {
              peak.accumulateAndGet(running.incrementAndGet(), Math::max);
              attempts.merge(context.job() + " " + item.text(), context.attempt(), Integer::sum);
              if (context.job().equals(name)) {
                largeItems.acquire();
              }
              running.decrementAndGet();
              return Bytes.EMPTY;
            })
            .start();
    Job large = client.job(name).items(ids(3_000)).maxAttempts(1).submit();
    await(() -> running.get() == 3);
    assertThat(worker.state().phase()).isEqualTo(WorkerState.Phase.WORKING);

    for (int i = 0; i < 8; i++) {
      client.job(prefix + i).items(ids(5)).maxAttempts(1).submit();
    }
    await(() -> {
      // Only an item that ends gives its slot to another Job.
      largeItems.release(largeItems.hasQueuedThreads() ? 1 : 0);
      return ends.size() == 8;
    });

    assertThat(large.summary().state()).isEqualTo(State.ACTIVE);

    largeItems.release(3_000);
    assertThat(large.await().succeeded()).isEqualTo(3_000);
    assertThat(peak).hasValue(3);
    assertThat(attempts).hasSize(3_040);
    assertThat(attempts.values()).containsOnly(1);
    await(() -> worker.state().phase() == WorkerState.Phase.IDLE);
  }

  @Test
  void neitherASuspendedJobNorOneThatWaitsForARetryHoldsUpTheOnlySlot() throws Exception {
    Job suspended = client.job(prefix + "suspended").items(List.of("later")).submit();
    suspended.suspend();
    client.job(prefix + "stalled").items(List.of("fails")).retryDelay(Duration.ofHours(1)).submit();
    worker(client)
        .handler((context, item) -> {
          ran.add(item.text());
          if (item.text().equals("fails")) {
            throw new IOException("later");
          }
          return Bytes.EMPTY;
        })
        .start();
    await(() -> ran.size() == 1);

    client.job(name).items(List.of("next")).submit().await();
    suspended.resume();
    suspended.await();

    assertThat(ran).containsExactly("fails", "next", "later");
  }

  @Test
  void onEndRunsOnceOverAllReplicasAndAgainAfterARetryIntoNewQueues() throws Exception {
    for (GleanerClient each : List.of(client, replica(), replica())) {
      worker(each).handler(failingWhileBroken).onEnd(ends::add).start();
    }
    Job job = client.job(name).items(ids(LARGE)).submit();
    assertThat(job.await().state()).isEqualTo(State.FAILED);
    await(() -> client.servers().index().dueSince(0).entries().isEmpty());
    assertThat(stored(name).queueSuffix()).isEmpty();

    broken.set(false);
    job.retry();

    assertThat(job.await().state()).isEqualTo(State.COMPLETE);
    await(() -> client.servers().index().dueSince(0).entries().isEmpty());
    assertThat(ends).extracting(JobSummary::state).containsExactly(State.FAILED, State.COMPLETE);
    assertThat(ran).containsExactlyInAnyOrderElementsOf(ids(LARGE));
    assertThat(stored(name).queueSuffix()).isEmpty();
  }

  @Test
  @Tag("queue-independent")
  void aJobThatEndedUnattendedIsKeptUntilOnEndHasReturned() {
    Job job = client.job(name).items(ids(LARGE)).keepFor(Duration.ZERO).submit();
    var before = stored(name);
    job.cancel();

    List<Boolean> existed = new CopyOnWriteArrayList<>();
    worker(replica())
        .onEnd(end -> {
          existed.add(client.find(name).isPresent());
          if (existed.size() == 1) {
            throw new IOException("the mail server is down");
          }
          ends.add(end);
        })
        .start();

    await(() -> !isStored(name));
    assertThat(existed).containsExactly(true, true);
    assertThat(ends).extracting(JobSummary::reason).containsExactly("Cancelled");
    assertThat(queuesExist(before)).isFalse();
    await(() -> client.servers().index().newestBefore(Long.MAX_VALUE).entries().isEmpty());
  }

  @Test
  @Tag("queue-independent")
  void aJobIsDeletedOnlyWhenItsTimeIsUp() {
    worker(client).start();
    client.job(name).items(ids(1)).keepFor(Duration.ofDays(7)).submit();
    client.job(prefix + "brief").items(ids(1)).keepFor(Duration.ofSeconds(2)).submit();

    await(() -> !isStored(prefix + "brief"));

    assertThat(client.jobs(prefix + "*")).extracting(JobSummary::name).containsExactly(name);
  }

  @Test
  @Tag("queue-independent")
  void onEndMayRetryAndDeleteItsOwnJob() {
    worker(client)
        .handler(failingWhileBroken)
        .onEnd(end -> {
          Job job = client.find(end.name()).orElseThrow();
          if (broken.getAndSet(false)) {
            job.retry();
          } else {
            job.delete();
          }
        })
        .start();

    client.job(name).items(ids(2)).submit();

    await(() -> !isStored(name));
    assertThat(ran).containsExactlyInAnyOrder("0", "1");
  }

  @Test
  @Tag("queue-independent")
  void anotherReplicaRepeatsACallbackThatAClosingWorkerHasInterrupted() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    RunningWorker first =
        worker(client)
            .onEnd(end -> {
              begun.countDown();
              new CountDownLatch(1).await();
            })
            .start();
    client.job(name).items(ids(1)).lease(SHORT_LEASE).submit();
    begun.await();
    worker(replica()).onEnd(ends::add).start();

    first.close();

    assertThat(first.state().phase()).isEqualTo(WorkerState.Phase.STOPPED);
    await(() -> ends.size() == 1);
  }

  @Test
  void aWorkerFinishesAnInterruptedRetry() throws Exception {
    Job job = client.job(name).items(ids(LARGE)).submit();
    try (RunningWorker first = worker(client).handler(failingWhileBroken).start()) {
      await(() -> stored(name).told() && stored(name).queueSuffix().isEmpty());
    }
    var ended = stored(name);
    try (var ledger = ledgerOf(ended)) {
      long token =
          ((LedgerReply.Leading) ledger.send(new LedgerRequest.Lead("dies", 60_000))).token();
      client.servers().index().add(new JobIndex.Entry(name, ended.uid()));
      ledger.send(new LedgerRequest.OpenQueues(token));
      assertThat(ledger.send(new LedgerRequest.Retry(token, List.of())))
          .isEqualTo(new LedgerReply.Retrying(List.of(1L), true));
      ledger.send(new LedgerRequest.StepDown(token));
    }

    worker(client).start();

    assertThat(job.await().succeeded()).isEqualTo(LARGE);
  }

  @Test
  void aWorkerRemovesASubmissionWhoseSubmitterIsGone() {
    client.job(prefix + "model").items(ids(1)).submit();
    var spec = stored(prefix + "model").spec();
    client.servers().index().add(new JobIndex.Entry(name, "dead-submitter"));
    try (var ledger = ledgerOf(stored(prefix + "model"));
        var own = client.servers().ledger(name, "dead-submitter", ledger.retry())) {
      own.send(
          new LedgerRequest.Submit("dead-submitter", spec, JobSession.newHolder(), 60_000, -1));
      own.send(new LedgerRequest.OpenQueues(0));
      own.send(new LedgerRequest.StepDown(0));
    }
    var abandoned = stored(name);
    try (var queue = queuesOf(abandoned)) {
      queue.admin().create();
    }

    worker(client).onEnd(ends::add).start();

    await(() -> !isStored(name) && ends.size() == 1);
    assertThat(queuesExist(abandoned)).isFalse();
    assertThat(ends).extracting(JobSummary::name).containsExactly(prefix + "model");
  }

  @Test
  void aJobWhoseQueueIsLostFailsAndSoDoesOneBeyondItsDeadline() throws Exception {
    Job lost = client.job(name).items(ids(LARGE)).lease(SHORT_LEASE).submit();
    try (var queue = queuesOf(stored(name))) {
      queue.admin().delete();
    }
    client.job(prefix + "late").items(ids(1)).deadline(Duration.ofMillis(1)).submit();

    worker(client).onEnd(ends::add).start();

    assertThat(lost.await().reason()).isEqualTo("ItemsLost");
    await(() -> ends.size() == 2);
    assertThat(ends).extracting(JobSummary::reason).containsOnly("ItemsLost", "DeadlineExceeded");
  }

  @Test
  @Tag("queue-independent")
  void aWorkerStartsWhileRedisIsDownAndServesTheNextJobAfterRedisHasLostItsData() throws Exception {
    redis.kill();
    RunningWorker worker = worker(client).start();
    await(() -> worker.state().problem().contains("Redis at"));
    assertThat(worker.state().phase()).isEqualTo(WorkerState.Phase.DISCONNECTED);
    redis.startAgain();
    client.job(name).items(List.of("before")).submit().await();

    redis.tell("FLUSHALL");

    client.job(name).items(List.of("after")).submit().await();
    assertThat(ran).containsExactly("before", "after");
    assertThat(worker.await(Duration.ZERO)).isEmpty();
  }

  @Test
  @Tag("queue-independent")
  void aListenerCountsItemsAttemptsAndEnds() throws Exception {
    Map<String, Integer> counts = new ConcurrentHashMap<>();
    WorkerListener counting =
        new WorkerListener() {
          @Override
          public void itemSucceeded(String job, Duration duration) {
            counts.merge("succeeded", 1, Integer::sum);
          }

          @Override
          public void attemptFailed(String job, Duration duration) {
            counts.merge("attempts", 1, Integer::sum);
          }

          @Override
          public void itemFailed(String job) {
            counts.merge("failed", 1, Integer::sum);
          }

          @Override
          public void jobEnded(JobSummary end) {
            counts.merge(end.state().name(), 1, Integer::sum);
            throw new IllegalStateException("a listener's exception changes nothing");
          }
        };
    worker(client)
        .concurrency(4)
        .listener(counting)
        .onEnd(ends::add)
        .handler((context, item) -> {
          if (item.text().equals("1")) {
            throw new IOException("broken");
          }
          return Bytes.EMPTY;
        })
        .start();

    client.job(name).items(ids(3_000)).maxAttempts(2).retryDelay(Duration.ZERO).submit();

    await(() -> ends.size() == 1 && counts.getOrDefault("succeeded", 0) == 2_999);
    assertThat(counts)
        .isEqualTo(Map.of("succeeded", 2_999, "attempts", 2, "failed", 1, "FAILED", 1));
  }

  @Test
  @Tag("queue-independent")
  void aClientThatIsClosedWhileItConnectsLeavesNoWatcher() {
    for (int i = 0; i < 10; i++) {
      try (GleanerClient brief = replica()) {
        worker(brief).start();
      }
    }

    await(() ->
        Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().contains(prefix)));
  }
}
