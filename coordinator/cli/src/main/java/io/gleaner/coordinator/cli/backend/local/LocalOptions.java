package io.gleaner.coordinator.cli.backend.local;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.local.LocalBackend;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Preloading;
import io.gleaner.coordinator.cli.options.BackendOptions;
import io.gleaner.coordinator.cli.options.ParallelismOptions;
import io.gleaner.coordinator.cli.options.WorkOptions;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.inprocess.InProcessWorker;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.ProcessBudget;
import io.gleaner.coordinator.launch.ResourceBudget;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.item.Bytes;
import io.gleaner.process.Executables;
import io.gleaner.process.LogLevels;
import io.gleaner.settings.HandlerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Creates the backend for workers on this machine. It has no options of its own. */
public final class LocalOptions implements BackendOptions {
  private boolean mayRunInProcess;
  private boolean parallelismGiven;

  @Override
  public String name() {
    return "processes";
  }

  @Override
  public void check(WorkOptions work, ParallelismOptions parallelism, Map<String, String> env) {
    work.check(env);
    mayRunInProcess = work.mayShare();
    parallelismGiven = parallelism.isGiven();
  }

  @Override
  public boolean parallelismCountsItems() {
    return true;
  }

  @Override
  public WorkerBackend create(
      JobDescription job, SlotPlan wanted, int backoffLimit, CommonOptions common) {
    Map<String, String> env = common.context.env();
    boolean countsItems = mayRunInProcess && !job.policy().speculate();
    SlotPlan fitted =
        ResourceBudget.fit(
            wanted, parallelismGiven, countsItems, job.handler(), env, common.context::say);
    SlotPlan plan =
        job.handler().classpath() == null ? ProcessBudget.fit(fitted, common.context::say) : fitted;
    // Software changes the environment of its worker's whole process.
    boolean inProcess = countsItems && plan.workers() == 1 && !job.handler().hasSoftware();
    ProcessBudget.requireRoom(inProcess);
    Function<OpenJob, StartedWorker.Starter> usual =
        inProcess
            ? inProcess(job.handler().withConcurrency(plan.slots()), job.command())
            : separate(env);
    // An item may have killed the previous run, and would kill this one too if it ran in-process.
    return new LocalBackend(
        job,
        plan,
        backoffLimit,
        open ->
            open.afterCrash() && env.containsKey(Executables.HOME_VARIABLE)
                ? WorkerProgram.ofDistribution(env)
                : usual.apply(open));
  }

  private static Function<OpenJob, StartedWorker.Starter> separate(Map<String, String> env) {
    WorkerProgram program = WorkerProgram.ofDistribution(env);
    return open -> program;
  }

  private static Function<OpenJob, StartedWorker.Starter> inProcess(
      HandlerSettings handling, List<Bytes> command) {
    Thread preloading = Preloading.load(Preloading.NEXT);
    return job ->
        (id, order, log) -> {
          Background.join(preloading, Duration.ZERO);
          LogLevels.leaveOutagesToRun();
          return InProcessWorker.of(job, handling, command).start(id, order, log);
        };
  }
}
