package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs Jobs whose handler is an object of this JVM. */
@Timeout(180)
class HandlerObjectIT {
  @TempDir private Path home;
  private final List<String> notices = new CopyOnWriteArrayList<>();

  record Order(int quantity, int cents) {}

  record Invoice(int cents) {}

  @Test
  void aLambdaRunsInAllSlotsOfThisJvm() throws InterruptedException {
    CyclicBarrier together = new CyclicBarrier(3);
    WorkHandler handler =
        (context, item) -> {
          together.await();
          return item;
        };

    try (Job job =
        on(Gleaner.job()).items(List.of(1, 2, 3)).parallelism(3).handler(handler).start()) {
      assertThat(job.resultsInOrder().map(Result::output)).containsExactly("1", "2", "3");
      assertThat(job.await().state()).isEqualTo(JobSummary.State.COMPLETE);
    }
    assertThat(notices).isEmpty();
  }

  @Test
  void recordsTravelAsJsonAndAnItemThatCannotBeParsedIsNotRetried() {
    List<Object> items = List.of(new Order(3, 250), Map.of("quantity", 2));

    try (Job job =
        on(Gleaner.job())
            .jsonItems(items)
            .jsonHandler(Order.class, (context, it) -> new Invoice(it.quantity() * it.cents()))
            .start()) {
      List<Result> results = job.resultsInOrder().toList();

      assertThat(results.get(0).outputAs(Invoice.class)).isEqualTo(new Invoice(750));
      assertThatThrownBy(() -> results.get(1).outputAs(Invoice.class))
          .hasMessageContaining("cannot be read as Order");
    }
    assertThat(notices).filteredOn(it -> it.contains("[item 2")).hasSize(1);
  }

  @Test
  void rulesApplyToAFailureWithAnExitCodeAndTheHandlerIsNotClosed() throws InterruptedException {
    AtomicInteger calls = new AtomicInteger();
    AtomicBoolean closed = new AtomicBoolean();
    final class Flaky implements WorkHandler, AutoCloseable {
      @Override
      public Bytes handle(WorkContext context, Bytes item) throws AttemptFailure {
        if (calls.incrementAndGet() < 3) {
          throw new AttemptFailure(75, "down", null, Duration.ofMillis(50));
        }
        throw new AttemptFailure(3, "nothing to do");
      }

      @Override
      public void close() {
        closed.set(true);
      }
    }

    try (Job job =
        on(Gleaner.job())
            .items(List.of(1))
            .maxAttempts(1)
            .retryDelay(Duration.ofMillis(10))
            .onExit("75=Wait:1h")
            .onExit("3=Succeed")
            .handler(new Flaky())
            .start()) {
      assertThat(job.await().succeeded()).isOne();
    }
    assertThat(calls).hasValue(3);
    assertThat(closed).isFalse();
  }

  @Test
  void aNamedJobResumesWithAnotherLambdaOfTheSameClassAndKeepsNoResults() throws Exception {
    List<String> ran = new CopyOnWriteArrayList<>();
    Bytes large = Bytes.wrap(new byte[2 << 20]);
    JobBuilder builder = on(Gleaner.job("mails")).items(List.of("a", "b")).discardResults();
    try (Job job =
        builder
            .maxAttempts(1)
            .handler((context, item) -> List.of(large).get((int) context.index()))
            .start()) {
      assertThat(job.await().failed()).isOne();
    }

    try (Job job =
        builder.handler((context, item) -> ran.add(item.text()) ? large : item).start()) {
      job.retry();
      assertThat(job.await().succeeded()).isEqualTo(2);
      assertThat(job.results()).isEmpty();
    }
    try (Job job = builder.items(List.of("c")).redoAll().start()) {
      assertThat(job.await().succeeded()).isOne();
    }
    assertThat(ran).containsExactly("b", "c");
  }

  @Test
  void anUnfinishedRedoIsContinuedOnlyWithTheSameList() throws InterruptedException {
    List<String> ran = new CopyOnWriteArrayList<>();
    JobBuilder builder =
        on(Gleaner.job("mails"))
            .discardResults()
            .redoAll()
            .parallelism(1)
            .drain(Duration.ZERO)
            .handler((context, item) -> {
              ran.add(item.text());
              if (item.text().equals("long")) {
                Thread.currentThread().join();
              }
              return item;
            });

    for (int expected : List.of(2, 3)) {
      try (Job job = builder.items(List.of("a", "long")).start()) {
        await().atMost(Duration.ofMinutes(1)).until(() -> ran.size() == expected);
      }
    }
    try (Job job = builder.items(List.of("a")).start()) {
      assertThat(job.await().succeeded()).isOne();
    }
    assertThat(ran).containsExactly("a", "long", "long", "a");
  }

  @Test
  void aThreadThatIgnoresItsInterruptIsAStandstillAndMakesCloseThrow() {
    Semaphore release = new Semaphore(0);
    Job job =
        on(Gleaner.job())
            .items(List.of("deaf"))
            .lease(Duration.ofSeconds(3))
            .itemTimeout(Duration.ofMillis(100))
            .grace(Duration.ofMillis(100))
            .drain(Duration.ZERO)
            .handler((context, item) -> {
              release.acquireUninterruptibly();
              return item;
            })
            .start();
    try {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(job.standstill().map(Standstill::message).orElse(""))
                  .contains("deaf", "HandlerObjectIT.java", "Semaphore"));

      assertThatThrownBy(job::close).isInstanceOf(JobException.class).hasMessageContaining("deaf");
    } finally {
      release.release();
    }
  }

  @Test
  void whatNeedsAnotherJvmIsRefused() {
    JobBuilder builder = Gleaner.job("j").items(List.of(1)).handler((context, item) -> item);

    assertThatThrownBy(builder::fill).hasMessageContaining("handler()");
    assertThatThrownBy(builder.workerJavaOptions("-Xmx1g")::start)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("with a class");
  }

  private JobBuilder on(JobBuilder builder) {
    return builder.stateHome(home).onNotice(notices::add);
  }
}
