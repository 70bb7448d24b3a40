package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.RunningWorker.Outcome;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.TestJvm;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkHandler;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs workers in this JVM, for Jobs that are filled separately, and breaks their ledger. */
@Timeout(180)
class RunningWorkerIT {
  private static final WorkHandler ECHO = (context, item) -> item;

  final String name = "hosted-" + UUID.randomUUID();
  final InstalledRedis redis = InstalledRedis.start();
  @TempDir private Path home;
  private final List<String> notices = new CopyOnWriteArrayList<>();
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final CountDownLatch go = new CountDownLatch(1);

  /** Returns a partial result if it is interrupted, which must never count. */
  private final WorkHandler waiting =
      (context, item) -> {
        started.add(item.text());
        try {
          go.await();
          return item;
        } catch (InterruptedException e) {
          return Bytes.utf8("partial");
        }
      };

  URI broker() {
    return redis.uri();
  }

  @AfterEach
  void stopServers() {
    redis.close();
  }

  @Test
  void severalWorkersWaitForTheirJobAndTellItsOutcome() throws InterruptedException {
    List<String> items = IntStream.range(0, 200).mapToObj(Integer::toString).toList();
    WorkerBuilder builder = worker(ECHO).concurrency(4);
    try (RunningWorker one = builder.start();
        RunningWorker other = builder.start()) {
      assertThat(one.await(Duration.ZERO)).isEmpty();
      try (Job job = job().items(items).fill()) {
        assertThat(job.resultsInOrder().map(Result::output)).containsExactlyElementsOf(items);
      }
      assertThat(List.of(one.await(), other.await())).containsOnly(Outcome.COMPLETE);
    }
  }

  @Test
  void aFailedJobAndItsFailedAttemptAreReported() throws InterruptedException {
    job().items(List.of("a")).fill().close();
    WorkHandler failing =
        (context, item) -> {
          throw new PermanentFailure("no such user");
        };

    try (RunningWorker worker = worker(failing).start()) {
      assertThat(worker.await()).isEqualTo(Outcome.FAILED);
    }
    assertThat(notices).contains("[item 1 \"a\"] no such user");
  }

  @Test
  void closingReturnsTheRunningItemWithoutCostingAnAttempt() throws InterruptedException {
    try (Job job = job().items(List.of("a")).maxAttempts(1).fill()) {
      RunningWorker first = worker(waiting).drain(Duration.ZERO).start();
      await(() -> started.size() == 1);
      first.close();
      assertThat(first.await(Duration.ZERO)).contains(Outcome.STOPPED);

      try (RunningWorker second = worker(ECHO).start()) {
        assertThat(job.results().map(Result::output)).containsExactly("a");
      }
    }
  }

  /** A service whose worker begins an item, says so, and never finishes it. */
  public static final class Service {
    private Service() {}

    public static void main(String[] args) {
      Gleaner.worker(args[0])
          .handler((context, item) -> {
            System.out.print("!");
            System.out.flush();
            Thread.currentThread().join();
            return item;
          })
          .start();
    }
  }

  @Test
  void theItemOfAKilledServiceIsTakenOver() throws Exception {
    try (Job job = job().items(List.of("a")).lease(Duration.ofSeconds(3)).fill()) {
      ProcessBuilder builder =
          new ProcessBuilder(TestJvm.command(Service.class.getName(), name))
              .redirectError(ProcessBuilder.Redirect.DISCARD);
      builder.environment().put("GLEANER_BROKER", broker().toString());
      builder.environment().put("GLEANER_LEDGER", redis.uri().toString());
      Process service = builder.start();
      try {
        assertThat(service.getInputStream().read()).isEqualTo('!');
      } finally {
        service.destroyForcibly();
      }

      try (RunningWorker worker = worker(ECHO).start()) {
        assertThat(worker.await()).isEqualTo(Outcome.COMPLETE);
      }
      assertThat(job.results().map(Result::output)).containsExactly("a");
    }
  }

  @Test
  void anItemOutlastsARestartOfRedisAndIsStoppedWhenItsLeaseRunsOut() throws Exception {
    try (Job job = job().items(List.of("a")).lease(Duration.ofSeconds(6)).fill();
        RunningWorker worker = worker(waiting).start()) {
      await(() -> started.size() == 1);
      redis.kill();
      redis.startAgain();
      await(() -> notices.contains("The ledger is connected again."));

      redis.signal("STOP");
      await(() -> notices.stream().anyMatch(it -> it.contains("discarded the work")));
      go.countDown();
      redis.signal("CONT");

      assertThat(worker.await()).isEqualTo(Outcome.COMPLETE);
      assertThat(job.results().map(Result::output)).containsExactly("a");
    }
  }

  @Test
  void aWorkerThatStaysServesAResumeARetryAndARedoButNoFlushedLedger() throws Exception {
    try (RunningWorker worker = worker(waiting).stay().drain(Duration.ZERO).start()) {
      await(() -> waits() == 1);
      try (Job job = job().items(List.of("a")).fill()) {
        await(() -> started.size() == 1);
        job.suspend();
        await(() -> waits() == 2);
        job.resume();
        await(() -> started.size() == 2);
        job.cancel();
        await(() -> waits() == 3);
        job.retry();
        await(() -> started.size() == 3);
        job.cancel();
        await(() -> waits() == 4);
      }
      job().items(List.of("b")).redoAll().fill().close();
      await(() -> started.contains("b"));

      assertThat(redis.tell("FLUSHALL")).isEqualTo("+OK");
      assertThatThrownBy(worker::await).hasMessageContaining("ledger is gone");
    }
  }

  @Test
  void aStuckThreadKeepsItsLeaseUntilTheWorkerIsClosed() throws InterruptedException {
    Semaphore release = new Semaphore(0);
    WorkHandler deaf =
        (context, item) -> {
          started.add(item.text());
          release.acquireUninterruptibly();
          return Bytes.utf8("late");
        };
    try (Job job = job().items(List.of("a")).lease(Duration.ofSeconds(3)).fill()) {
      RunningWorker stuck =
          worker(deaf)
              .itemTimeout(Duration.ofMillis(100))
              .drain(Duration.ZERO)
              .grace(Duration.ofMillis(100))
              .start();
      await(() -> job.standstill().filter(it -> it.message().contains("Semaphore")).isPresent());
      assertThat(notices).anyMatch(it -> it.matches("(?s).*\"a\".*\n\tat .*RunningWorkerIT.*"));

      try (RunningWorker other = worker(ECHO).start()) {
        assertThat(other.await(Duration.ofSeconds(4))).as("the lease is renewed").isEmpty();
        assertThatThrownBy(stuck::close).isInstanceOf(JobException.class);
        release.release();
        assertThat(job.results().map(Result::output)).containsExactly("a");
      }
    } finally {
      release.release();
    }
  }

  private long waits() {
    return notices.stream().filter(it -> it.contains("retried or resumed")).count();
  }

  JobBuilder job() {
    return Gleaner.job(name).servers(broker(), redis.uri()).stateHome(home);
  }

  WorkerBuilder worker(WorkHandler handler) {
    return Gleaner.worker(name)
        .servers(broker(), redis.uri())
        .handler(handler)
        .onNotice(notices::add);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}
