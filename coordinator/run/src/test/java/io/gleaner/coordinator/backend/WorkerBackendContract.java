package io.gleaner.coordinator.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What every {@link WorkerBackend} must do. A subclass plays the platform that runs the workers.
 */
@Timeout(120)
public abstract class WorkerBackendContract {
  protected static final JobName JOB = new JobName("thumbs");
  protected static final int WORKERS = 2;
  protected static final int KILLED = 137;

  @TempDir protected Path folder;
  private final Queue<Report> pending = new ConcurrentLinkedQueue<>();
  private final List<Report> reports = new ArrayList<>();
  private WorkerBackend backend;
  protected WorkerPool pool;

  /** Returns a backend for {@link #WORKERS} workers. */
  protected abstract WorkerBackend backend() throws IOException;

  /** Returns the ids of the workers that really run. */
  protected abstract Set<String> running() throws IOException;

  /** Kills a worker behind the backend's back, so that it exits with {@link #KILLED}. */
  protected abstract void kill(String worker) throws IOException;

  /** Hides a worker from the backend. Returns false if the backend cannot lose contact. */
  protected abstract boolean cutOff(String worker);

  @BeforeEach
  void startPool() throws IOException {
    backend = backend();
    backend.prepare(JOB, new StopSignal());
    JobFiles files = new JobFiles(new StateFolder(JOB, folder.resolve("state")), "u1").prepare();
    OpenJob job =
        new OpenJob(JOB, "u1", Endpoints.of("amqp://broker", "redis://ledger"), files, false);
    pool =
        backend.start(
            job,
            new PoolListener() {
              @Override
              public void exited(String workerId, int exitCode) {
                pending.add(new Report(workerId, new WorkerEnd.Exited(exitCode)));
              }

              @Override
              public void contactLost(String workerId, String reason) {
                pending.add(new Report(workerId, new WorkerEnd.ContactLost()));
              }

              @Override
              public void line(String workerId, String line) {}
            });
  }

  /** Closes the pool and the backend. A subclass that releases its platform overrides this. */
  @AfterEach
  protected void closeAll() {
    try (WorkerBackend closing = backend) {
      pool.close();
    }
  }

  @Test
  void workersStartOnlyOnceTheQueueIsReady() throws IOException {
    pool.tick(job(false), /* ready= */ false, Instant.now());
    assertThat(running()).isEmpty();
    assertThat(pool.status().atWork()).isZero();

    assertThat(startWorkers()).hasSize(WORKERS);
    assertThat(pool.status().finished()).isFalse();
    assertThat(reports).isEmpty();
  }

  @Test
  void theCapacityCountsTheSlotsOfAllWorkers() throws IOException {
    tickUntil(false, () -> pool.capacity().isPresent());

    assertThat(pool.capacity()).hasValue(WORKERS);
  }

  @Test
  void anExitIsReportedOnceWithItsCode() throws IOException {
    String worker = startWorkers().iterator().next();
    kill(worker);
    tickUntil(false, () -> !reports.isEmpty());
    dismissAll();

    assertThat(reports)
        .filteredOn(it -> it.worker().equals(worker))
        .containsExactly(new Report(worker, new WorkerEnd.Exited(KILLED)));
  }

  @Test
  void lostContactIsNeverReportedAsAnExit() throws IOException {
    String worker = startWorkers().iterator().next();
    assumeTrue(cutOff(worker), "this backend always sees its workers");
    tickUntil(false, () -> !reports.isEmpty());
    dismissAll();

    assertThat(reports)
        .filteredOn(it -> it.worker().equals(worker))
        .containsExactly(new Report(worker, new WorkerEnd.ContactLost()));
  }

  @Test
  void aSuspendedJobHasNoWorkersUntilItIsResumed() throws IOException {
    Set<String> first = startWorkers();
    tickUntil(true, () -> running().isEmpty() && pool.status().atWork() == 0);

    assertThat(startWorkers()).hasSize(WORKERS).doesNotContainAnyElementsOf(first);
    assertThat(pool.status().failure()).isEmpty();
  }

  @Test
  void dismissedWorkersStop() throws IOException {
    assertThat(startWorkers()).isNotEmpty();
    dismissAll();

    assertThat(pool.status().failure()).as("stopped workers have not failed").isEmpty();
  }

  @Test
  void closingThePoolLeavesNoWorker() throws IOException {
    assertThat(startWorkers()).isNotEmpty();
    pool.close();

    assertThat(running()).isEmpty();
  }

  protected final Set<String> startWorkers() throws IOException {
    tickUntil(false, () -> running().size() == WORKERS && pool.status().atWork() == WORKERS);
    return running();
  }

  protected final void tickUntil(boolean suspended, Callable<Boolean> condition) {
    repeatUntil(() -> pool.tick(job(suspended), /* ready= */ true, Instant.now()), condition);
  }

  private void dismissAll() {
    repeatUntil(
        () -> pool.dismiss(Instant.now()),
        () -> running().isEmpty() && pool.status().atWork() == 0);
  }

  /** Does what a run does: passes each report back to the pool, and then takes a step. */
  private void repeatUntil(Runnable step, Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          for (Report report = pending.poll(); report != null; report = pending.poll()) {
            reports.add(report);
            pool.settle(report.worker(), report.end(), Instant.now());
          }
          step.run();
          return condition.call();
        });
  }

  protected static JobSnapshot job(boolean suspended) {
    JobView view = new JobView(Phase.ACTIVE, "", false, suspended, 1);
    return new JobSnapshot(
        JOB.value(),
        "u1",
        1,
        Specs.of("{}"),
        view,
        false,
        0,
        10,
        10,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        "run",
        0,
        List.of(),
        0,
        0,
        List.of(),
        -1,
        SoloWaiters.NONE);
  }

  private record Report(String worker, WorkerEnd end) {}
}
