package io.gleaner.coordinator.backend.slurm.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.slurm.TestJobs;
import io.gleaner.coordinator.backend.slurm.plan.AllocationPlanner;
import io.gleaner.coordinator.backend.slurm.plan.SlotSupply;
import io.gleaner.coordinator.backend.slurm.pool.FakeScheduler.Job;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.gateway.RunGateway;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;

/** A pool on a fake Slurm. Three allocations may be pending, and the back-off limit is 1. */
@SuppressWarnings("NullAway.Init") // Each test calls open() first.
abstract class PoolFixture implements PoolListener {
  static final JobName JOB = new JobName("thumbs");
  private static final Duration TICK = Duration.ofMillis(200);

  @TempDir Path state;
  final List<String> said = new ArrayList<>();
  final List<String> excused = new ArrayList<>();
  final Map<String, WorkerEnd> unsettled = new LinkedHashMap<>();
  final List<WorkerEnd> ends = new ArrayList<>();
  final Map<String, JobSnapshot.RegisteredWorker> registered = new LinkedHashMap<>();
  final List<String> gone = new ArrayList<>();
  SlurmSettings settings = TestJobs.SETTINGS;
  @Nullable Requeue requeue;
  FakeScheduler slurm;
  RunSetup setup;
  SlurmPool pool;
  Instant now = Instant.parse("2026-01-01T00:00:00Z");
  long items = 1_000;
  long done;
  long failed;
  boolean sealed = true;

  abstract AllocationPlanner planner();

  /** Starts a run. Any earlier one is dropped, as if it had been killed. */
  void open(int parallelism) {
    JobFiles files = new JobFiles(new StateFolder(JOB, state), "u1").prepare();
    OpenJob job =
        new OpenJob(JOB, "u1", Endpoints.of("amqp://broker", "redis://ledger"), files, false);
    Duration stopTime = Duration.ofSeconds(7);
    RunSetup.Worker worker =
        new RunSetup.Worker(TestJobs.stoppingWithin(stopTime), List.of("java"), List.of(), "work");
    setup = RunSetup.open(job, worker, settings, new RunGateway(), Map.of());
    if (setup.folder().workers().isEmpty()) {
      slurm = new FakeScheduler(setup.folder());
    }
    SlotSupply demand = new SlotSupply(parallelism, SlotSupply.ANY_SIZE, 1);
    pool =
        new SlurmPool(
            slurm,
            planner(),
            setup,
            demand,
            new SlurmPool.Limits(3, 1, stopTime, requeue),
            this,
            Runnable::run);
  }

  /** Makes Slurm say that the run's own batch job, whose id is 7, ends after this time. */
  SlurmCommands ownJobEndingIn(int seconds) throws IOException {
    String shown = "echo ' JobState=RUNNING EndTime=%s'".formatted(now.getEpochSecond() + seconds);
    Map<String, String> env = TestJobs.standIns(state, Map.of("scontrol", shown));
    env.put("SLURM_JOB_ID", "7");
    return new SlurmCommands(env);
  }

  void assertRefused(int withinSeconds, String text) {
    assertThatThrownBy(() -> pass(withinSeconds))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(ExitCode.of(e)).isEqualTo(ExitCode.USAGE))
        .hasMessageContaining(text);
  }

  void assertPaused(int withinSeconds, String text) {
    assertThatThrownBy(() -> pass(withinSeconds))
        .isInstanceOf(NoWorkersLeftException.class)
        .hasMessageContaining(text);
  }

  void startAll() {
    pass(2);
    slurm.live().stream().filter(job -> job.state.equals("PENDING")).forEach(this::start);
  }

  void start(Job job) {
    job.start();
    heartbeat(job, job.slots);
    pass(1);
  }

  void heartbeat(Job job, int running) {
    WorkerInfo info =
        new WorkerInfo(job.worker, "node", 1, "working", 0, running, job.slots, new TreeMap<>());
    registered.put(job.worker, new JobSnapshot.RegisteredWorker(info, 0, 0));
  }

  void leave(Job job, int exitCode) {
    registered.remove(job.worker);
    job.exit(exitCode);
  }

  void pass(int seconds) {
    for (Instant until = now.plusSeconds(seconds); now.isBefore(until); now = now.plus(TICK)) {
      unsettled.forEach((worker, end) -> pool.settle(worker, end, now));
      ends.addAll(unsettled.values());
      unsettled.clear();
      pool.tick(summary(), /* ready= */ true, now);
    }
  }

  JobSnapshot summary() {
    boolean complete = done == items;
    JobView view = new JobView(complete ? Phase.COMPLETE : Phase.ACTIVE, "", complete, false, 1);
    return new JobSnapshot(
        JOB.value(),
        "u1",
        1,
        Specs.of("{}"),
        view,
        false,
        0,
        items,
        sealed ? items : -1,
        done,
        failed,
        0,
        0,
        0,
        0,
        0,
        0,
        "run",
        0,
        List.copyOf(registered.values()),
        0,
        0,
        List.of(),
        -1,
        SoloWaiters.NONE);
  }

  @Override
  public void mayVanish(String workerId, String reason) {
    excused.add(workerId);
  }

  @Override
  public void exited(String workerId, int exitCode) {
    unsettled.put(workerId, new WorkerEnd.Exited(exitCode));
  }

  @Override
  public void gone(String workerId, String reason) {
    gone.add(workerId);
  }

  @Override
  public void contactLost(String workerId, String reason) {
    unsettled.put(workerId, new WorkerEnd.ContactLost());
  }

  @Override
  public void line(String workerId, String line) {
    said.add(line);
  }
}
