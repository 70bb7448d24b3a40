package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.launch.ProcessLauncher;
import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A run whose Job is suspended and resumed by somebody else. */
@Timeout(60)
class SuspendedRunTest {
  /** Far less than the back-off after a failed worker, which is 10 s. */
  private static final Duration SOON = Duration.ofSeconds(5);

  private final MemoryServers stage = new MemoryServers();
  @TempDir private Path logs;
  private final List<FakeWorker> workers = new CopyOnWriteArrayList<>();
  private final StopSignal stop = new StopSignal();
  private final ExecutorService threads = Executors.newSingleThreadExecutor();
  private final JobSession person = stage.open("person");
  private final PollingLoop runner =
      new PollingLoop(stage.attach("run"), stop, (job, total) -> {}, Notices.NONE);
  private Future<WorkerPool.Status> end;

  @BeforeEach
  void start() {
    end = threads.submit(this::run);
    runner.ready();
    await().until(() -> workers.size() == 2);
  }

  @AfterEach
  void end() {
    threads.shutdownNow();
  }

  @Test
  void suspendStopsTheWorkersAndResumeStartsAsManyAtOnce() throws Exception {
    person.suspend(true);
    await().until(() -> askedToStop() == 2);
    endAll();
    person.suspend(false);
    await().atMost(SOON).until(() -> workers.size() == 4);
    assertThat(finish().failure()).isEmpty();
  }

  @Test
  void workersThatKnewItFirstHaveNotFailed() throws Exception {
    person.suspend(true);
    // They saw it in the ledger themselves, and left before the run had looked there.
    endAll();
    await().during(Duration.ofMillis(500)).until(() -> workers.size() == 2);
    person.suspend(false);
    await().atMost(SOON).until(() -> workers.size() == 4);
    assertThat(finish().failure()).isEmpty();
  }

  @Test
  void aSuspendedRunCanBeStopped() throws Exception {
    person.suspend(true);
    endAll();
    stop.request();
    assertThat(end.get().failure()).isEmpty();
    assertThat(workers).hasSize(2);
  }

  @Test
  void aWorkerThatIsWronglyConfiguredEndsTheRunAndLeavesTheJobOpen() {
    workers.get(0).end.complete(ExitCode.USAGE.code());
    await().until(() -> askedToStop() == 1);
    endAll();
    assertThatThrownBy(end::get)
        .cause()
        .isInstanceOfSatisfying(
            GleanerException.class,
            error -> assertThat(error.kind()).isEqualTo(ErrorKind.CONFIGURATION));
    assertThat(workers).hasSize(2);
    assertThat(person.summary().view().phase().terminal()).isFalse();
  }

  private WorkerPool.Status run() {
    StartedWorker.Starter starter =
        (id, order, log) -> {
          FakeWorker worker = new FakeWorker(id, order);
          workers.add(worker);
          return worker;
        };
    // A single end that counts as a failure would fail the Job.
    try (ReconciledPool pool =
        new ReconciledPool(
            new ProcessLauncher(starter, logs, Duration.ZERO, runner.listener()),
            FakeWorker::order,
            new SlotPlan(2, 2, false),
            0,
            Notices.NONE)) {
      runner.watch(pool);
      return pool.status();
    }
  }

  private void endAll() {
    workers.forEach(worker -> worker.end.complete(ExitCode.STOPPED.code()));
  }

  private WorkerPool.Status finish() throws Exception {
    stop.request();
    await()
        .until(() ->
            askedToStop() >= 2
                && workers.stream()
                    .allMatch(worker -> worker.end.isDone() || worker.stopRequest.isDone()));
    endAll();
    return end.get();
  }

  private long askedToStop() {
    return workers.stream().filter(worker -> worker.stopRequest.isDone()).count();
  }
}
