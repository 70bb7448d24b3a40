package io.gleaner.coordinator.backend.local;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.ProcessLauncher;
import io.gleaner.coordinator.launch.ReconciledPool;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.statefolder.StateEntry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs workers on this machine, in the current folder.
 *
 * @param backoffLimit how many workers may fail before the Job does
 * @param program chooses how the workers of a Job are started
 */
public record LocalBackend(
    JobDescription description,
    SlotPlan plan,
    int backoffLimit,
    Function<OpenJob, StartedWorker.Starter> program)
    implements WorkerBackend {
  @Override
  public WorkerPool start(OpenJob job, PoolListener listener) {
    Path command = job.files().keepCommand(description.command());
    ProcessLauncher launcher =
        new ProcessLauncher(
            program.apply(job),
            job.files().folder().createFolder(StateEntry.WORKER_LOGS.fileName()),
            ProcessLauncher.grace(description.handler().maxStopTime()),
            listener);
    return new ReconciledPool(
        launcher,
        slots ->
            new WorkerOrder(
                    job.name(),
                    job.uid(),
                    job.endpoints(),
                    slots.workerOptions(description.handler()),
                    command)
                .besideRun(job.files().attempts(), job.files().folder().localWorkers()),
        plan,
        backoffLimit,
        listener.notices());
  }

  @Override
  public Optional<Path> workingFolder() {
    return Optional.of(Path.of("").toAbsolutePath());
  }
}
