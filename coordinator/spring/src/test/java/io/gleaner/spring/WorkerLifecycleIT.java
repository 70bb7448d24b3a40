package io.gleaner.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.api.WorkerState;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkHandler;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

class WorkerLifecycleIT extends ServiceFixture {
  private static final WorkHandler NOTHING = (work, item) -> Bytes.EMPTY;

  private ConfigurableApplicationContext startWithWorker() {
    return start(
        context -> addWorker(context, "exports", it -> it.worker("export-*").handler(NOTHING)));
  }

  @Test
  @Tag("quick")
  void aBuilderBeanRunsItsJobsQuietly(CapturedOutput output) throws Exception {
    ConfigurableApplicationContext service = startWithWorker();

    Job job = service.getBean(GleanerClient.class).job(JOB).items(List.of(1, 2, 3)).submit();

    assertThat(job.await().succeeded()).isEqualTo(3);
    service.close();
    assertThat(output.getAll()).doesNotContain("WARN", "ERROR");
  }

  @Test
  void aReplicaWhoseWorkersAreDisabledOnlySubmits() {
    variables.put("GLEANER_WORKERS_ENABLED", "false");

    Job job = startWithWorker().getBean(GleanerClient.class).job(JOB).items(List.of(1)).submit();

    assertThat(job.created()).isTrue();
    assertThat(aWorkerRuns()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaWithoutWorkersStillKeepsItsEndsForAWorkerWithOnEnd(boolean lazy) throws Exception {
    properties.put("gleaner.workers.enabled", false);
    properties.put("spring.main.lazy-initialization", lazy);
    ConfigurableApplicationContext service =
        start(context ->
            addWorker(
                context, "exports", it -> it.worker("export-*").handler(NOTHING).onEnd(_ -> {})));
    outside.worker("export-*").handler(NOTHING).start();

    Job marked = service.getBean(GleanerClient.class).job(JOB).items(List.of(1)).submit();
    marked.await();
    Job later = submit("export-18", 1);
    await(() -> later.summary().endHandled());

    assertThat(marked.summary().endHandled()).isFalse();
  }

  @Test
  void overlappingPatternsFailTheStartAndNameBothBeans() {
    assertThatThrownBy(() ->
            start(context -> {
              addWorker(context, "csv", it -> it.worker("export-*").handler(NOTHING));
              addWorker(context, "reports", it -> it.worker("report-*").handler(NOTHING));
              addWorker(context, "pdf", it -> it.worker("export-pdf-*").handler(NOTHING));
            }))
        .hasMessageContainingAll("'pdf'", "overlap", "export-* belongs to the bean 'csv'")
        .hasMessageNotContaining("reports");
  }

  @ParameterizedTest
  @CsvSource({"4, 4", "60, 30"})
  void theShorterOfCloseWithinAndSpringsTimeoutCounts(int given, int used, CapturedOutput output) {
    start(context ->
        addWorker(
            context,
            "exports",
            it ->
                it.worker(JOB)
                    .handler(NOTHING)
                    .drain(Duration.ofHours(1))
                    .closeWithin(Duration.ofSeconds(given))));

    assertThat(output.getAll()).contains("must close within " + used + " s");
  }

  @Test
  void lazyInitializationAndVirtualThreadsStillStartTheWorkers() throws Exception {
    properties.put("spring.main.lazy-initialization", true);
    properties.put("spring.threads.virtual.enabled", true);

    startWithWorker();

    assertThat(submit(JOB, 3).await().succeeded()).isEqualTo(3);
  }

  @Test
  void aRunnerCanAwaitAJob() {
    start(context -> {
      addWorker(context, "exports", it -> it.worker(JOB).handler(NOTHING));
      context.registerBean(ApplicationRunner.class, () -> arguments -> submit(JOB, 1).await());
    });

    assertThat(outside.jobs(JOB)).extracting(JobSummary::succeeded).containsExactly(1L);
  }

  @Test
  void aStoppedContextHasNoWorkersUntilItStartsAgain() throws Exception {
    ConfigurableApplicationContext service = startWithWorker();

    service.stop();
    await(() -> !aWorkerRuns());
    service.start();

    submit(JOB, 3).await();
    service.stop();
    assertThat(
            service
                .getBean(MeterRegistry.class)
                .get("gleaner.service.items.done")
                .counter()
                .count())
        .isEqualTo(3);
  }

  @Test
  void aChildContextNeitherStartsNorStopsTheWorkers() {
    ConfigurableApplicationContext service = startWithWorker();

    try (GenericApplicationContext child = new GenericApplicationContext(service)) {
      child.refresh();
    }

    assertThat(service.getBean(WorkerLifecycle.class).workers()).hasSize(1);
  }

  @Test
  void aWorkerForAFilledJobIsStartedToo() throws Exception {
    start(context ->
        addWorker(
            context,
            "orders",
            _ -> Gleaner.worker(JOB).servers(redis.uri(), redis.uri()).stay().handler(NOTHING)));

    assertThat(submit(JOB, 3).await().succeeded()).isEqualTo(3);
  }

  @Test
  void aBuilderWithoutAHandlerFailsTheStartAndLeavesNoWorker() {
    assertThatThrownBy(() ->
            start(context -> {
              addWorker(context, "exports", it -> it.worker("export-*").handler(NOTHING));
              addWorker(context, "reports", it -> it.worker("report-*"));
            }))
        .hasMessageContainingAll("'reports'", "call handler");

    await(() -> !aWorkerRuns());
  }

  @Test
  void aBeanThatStartsItsOwnWorkerGetsAWarning(CapturedOutput output) {
    start(context ->
        context.registerBean(
            "exports",
            RunningWorker.class,
            () -> context.getBean(GleanerClient.class).worker(JOB).handler(NOTHING).start()));

    assertThat(output.getAll()).contains("The bean 'exports' is a RunningWorker");
  }

  @Test
  void allWorkersStopTakingItemsAtOnce() {
    AtomicInteger running = new AtomicInteger();
    ConfigurableApplicationContext service =
        start(context -> {
          WorkHandler untilBothDrain =
              (work, item) -> {
                List<WorkerLifecycle.Started> both =
                    context.getBean(WorkerLifecycle.class).workers();
                running.incrementAndGet();
                await(() ->
                    both.stream()
                        .allMatch(it -> it.worker().state().phase() == WorkerState.Phase.STOPPED));
                return Bytes.EMPTY;
              };
          addWorker(context, "a", it -> it.worker("a").handler(untilBothDrain));
          addWorker(context, "b", it -> it.worker("b").handler(untilBothDrain));
        });
    List<Job> jobs = List.of(submit("a", 1), submit("b", 1));
    await(() -> running.get() == 2);

    service.close();

    assertThat(jobs).allMatch(job -> job.summary().succeeded() == 1);
  }

  @Test
  void anItemThatOutlastsTheShutdownTimeoutIsReturnedInTime(CapturedOutput output)
      throws Exception {
    properties.put("spring.lifecycle.timeout-per-shutdown-phase", "4s");
    AtomicBoolean running = new AtomicBoolean();
    WorkHandler endless =
        (work, item) -> {
          running.set(true);
          new CountDownLatch(1).await();
          return Bytes.EMPTY;
        };
    ConfigurableApplicationContext service =
        start(context ->
            addWorker(
                context,
                "exports",
                it -> it.worker(JOB).drain(Duration.ofHours(1)).handler(endless)));
    Job job = submit(JOB, 1);
    await(running::get);

    service.close();

    assertThat(output.getAll())
        .contains("must close within 4 s, so its drain period is only 1 s")
        .doesNotContain("have not closed");
    assertThat(job.summary().running()).isZero();
    startWithWorker();
    assertThat(job.await().succeeded()).isOne();
  }
}
