package io.gleaner.coordinator.backend.slurm;

import io.gleaner.config.Authority;
import io.gleaner.config.Endpoints;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.SlotRange;
import io.gleaner.coordinator.backend.WorkerListener;
import io.gleaner.coordinator.backend.WorkerOrder;
import io.gleaner.coordinator.backend.slurm.gateway.TlsGateway;
import io.gleaner.coordinator.job.description.JobDescription;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the workers of one run need from this machine: their files, and a way to the embedded Redis.
 */
final class RunSetup {
  private final OpenJob job;
  private final Worker worker;
  private final RunFolder folder;
  private final @Nullable TlsGateway gateway;
  private final @Nullable Path itemCommand;
  private final Path logs;
  private int workers;

  /**
   * How to start a worker.
   *
   * @param program the command line before the worker's own arguments
   * @param options the worker's options beyond those of the Job's handler
   */
  record Worker(JobDescription job, List<String> program, List<String> options) {}

  private RunSetup(OpenJob job, Worker worker, RunFolder folder, @Nullable TlsGateway gateway) {
    this.job = job;
    this.worker = worker;
    this.folder = folder;
    this.gateway = gateway;
    this.itemCommand = folder.writeItemCommand(worker.job().command());
    this.logs = job.files().folder().createFolder("logs");
  }

  /** Creates the run's folder, and opens a gateway unless the user has configured servers. */
  static RunSetup open(
      OpenJob job, Worker worker, SlurmSettings settings, Map<String, String> env) {
    RunFolder folder = RunFolder.create(job, settings.folder(), env);
    TlsGateway gateway = null;
    try {
      if (Endpoints.embedded(job.files().folder()).filter(job.endpoints()::equals).isPresent()) {
        gateway = TlsGateway.open(job.endpoints().ledger(), settings.address(), folder.files());
        folder.writeServers(new Endpoints(gateway.uri(), gateway.uri()), gateway.addresses());
      } else {
        folder.writeServers(job.endpoints(), List.of());
      }
      return new RunSetup(job, worker, folder, gateway);
    } catch (RuntimeException e) {
      try (TlsGateway opened = gateway) {
        folder.remove(!folder.followsUnfinishedRun());
      }
      throw e;
    }
  }

  RunFolder folder() {
    return folder;
  }

  /** Writes the files of a new worker with these slots, and returns its id. */
  String prepareWorker(SlotRange range) {
    workers++;
    String id = "slurm-%s-%s".formatted(folder.token(), workers);
    List<String> options = new ArrayList<>(range.workerOptions(worker.job().handler()));
    options.addAll(worker.options());
    WorkerOrder order =
        new WorkerOrder(job.name(), job.uid(), job.endpoints(), options, itemCommand);
    folder.writeWorker(
        id, Path.of("").toAbsolutePath(), order.command(worker.program(), id, /* tied= */ false));
    return id;
  }

  /** Returns a follower that reports a worker's output, and keeps it with the Job's other logs. */
  LogFollower follow(String id, WorkerListener listener) {
    return new LogFollower(
        folder.log(id), logs.resolve(id + ".log"), line -> listener.line(id, line));
  }

  /** Completes a sentence about an allocation whose worker did not get through to its servers. */
  String connectionProblem(ScriptReport report) {
    return gateway != null && report.unreachable()
        ? "cannot reach this machine at %s.".formatted(Authority.place(gateway.addresses()))
        : "ended before its worker had connected, for the reason shown above.";
  }

  String adviceOnConnecting() {
    return gateway == null
        ? "Check that the nodes can reach the servers (%s) at those addresses."
            .formatted(job.endpoints())
        : "Give an address and port that nodes can reach with --slurm-address HOST:PORT, start the run inside an allocation (sbatch --wrap 'gleaner run ...'), or use servers that they can reach with --broker and --ledger.";
  }

  String adviceOnFolder() {
    return "If the nodes cannot write to %s, name a folder that they share with --slurm-dir."
        .formatted(folder.parent().path());
  }

  /**
   * Closes the gateway and removes the run's files.
   *
   * @param clean whether all allocations are known to be gone
   */
  void close(boolean clean) {
    try (gateway) {
      folder.remove(clean);
    }
  }
}
