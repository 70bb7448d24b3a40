package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.slurm.folder.LogFollower;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.backend.slurm.folder.WorkerRequest;
import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.SlurmSettings;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.gateway.RunGateway;
import io.gleaner.coordinator.gateway.TlsGateway;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.endpoint.Authority;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the workers of one run need from this machine: their files, and a way to the embedded Redis.
 */
public final class RunSetup {
  /** How long an allocation without a lease waits for its run. The batch script waits as long. */
  static final Duration ORPHAN_TIMEOUT = Duration.ofMinutes(3);

  private final OpenJob job;
  private final Worker worker;
  private final RunFolder folder;
  private final @Nullable TlsGateway gateway;
  private final @Nullable Path itemCommand;
  private final Path logs;
  private final long optionsHash;
  private final String token = RunFolder.newToken();
  private int workers;

  /**
   * How to start a worker.
   *
   * @param program the command line before the worker's own arguments
   * @param options the worker's options beyond those of the Job's handler
   * @param work identifies what the worker does; a run adopts only workers that do the same
   */
  public record Worker(
      JobDescription job, List<String> program, List<String> options, String work) {}

  private RunSetup(
      OpenJob job,
      Worker worker,
      RunFolder folder,
      @Nullable TlsGateway gateway,
      SlurmSettings settings) {
    this.job = job;
    this.worker = worker;
    this.folder = folder;
    this.gateway = gateway;
    this.optionsHash = settings.options().words().hashCode() ^ Long.hashCode(settings.cpuMemory());
    this.itemCommand = folder.writeItemCommand(worker.job().command());
    this.logs = job.files().folder().createFolder(StateEntry.WORKER_LOGS.fileName());
  }

  /** Opens the run's folder, and a gateway unless the user has configured servers. */
  public static RunSetup open(
      OpenJob job,
      Worker worker,
      SlurmSettings settings,
      RunGateway port,
      Map<String, String> env) {
    RunFolder folder = RunFolder.open(job, worker.work(), settings.folder(), env);
    TlsGateway gateway = null;
    try {
      if (usesEmbeddedRedis(job)) {
        gateway =
            port.open(
                job.endpoints().ledger(), settings.address(), folder.files(), job.files().folder());
        folder.writeGateway(gateway.uri(), gateway.addresses());
      } else {
        folder.writeServers(job.endpoints());
      }
      folder.endHandover();
      return new RunSetup(job, worker, folder, gateway, settings);
    } catch (RuntimeException e) {
      folder.close(!folder.followsUnfinishedRun());
      throw e;
    }
  }

  public static boolean usesEmbeddedRedis(OpenJob job) {
    return EmbeddedRun.endpoints(job.files().folder()).filter(job.endpoints()::equals).isPresent();
  }

  public RunFolder folder() {
    return folder;
  }

  /** Returns the length to which the workers may extend their leases. */
  Duration longestLease() {
    Duration max = worker.job().handler().values().getOrNull(JobSettings.MAX_LEASE);
    return max != null ? max : worker.job().policy().values().get(JobSettings.LEASE);
  }

  /** Returns the allocations that an earlier run has left in the folder. */
  List<SlurmAllocation> adopt(PoolListener listener, Instant now) {
    List<SlurmAllocation> adopted = new ArrayList<>();
    for (String id : folder.workers()) {
      Optional<WorkerRequest> request = folder.requestOf(id);
      Optional<String> slurmJob = folder.jobOf(id);
      if (request.isEmpty() || slurmJob.isEmpty()) {
        // The run was killed while it submitted this worker.
        folder.removeWorker(id);
        continue;
      }
      SlurmAllocation allocation =
          new SlurmAllocation(id, slurmJob.get(), request.get().plan(), follow(id, listener), now);
      allocation.adopted = true;
      if (allocation.log.hasUnread()) {
        listener.line("", "Slurm job %s wrote this while it had no run:".formatted(allocation.id));
        allocation.log.read();
      }
      allocation.report = folder.report(id);
      if (allocation.isPending() && request.get().optionsHash() != optionsHash) {
        allocation.stopBy(now);
      }
      adopted.add(allocation);
    }
    return adopted;
  }

  /** Writes the files of a new worker, and returns its id. */
  String prepareWorker(WorkerPlan plan) {
    workers++;
    String id = "slurm-%s-%s".formatted(token, workers);
    HandlerSettings handler = worker.job().handler();
    Shape shape = plan.shape();
    if (shape != null) {
      handler = shape.applyTo(handler);
      if (handler.resources().usesGpus() && shape.capacity().milliGpus() == 0) {
        folder.hideGpusFrom(id);
      }
    }
    List<String> options = new ArrayList<>(plan.range().workerOptions(handler));
    options.addAll(worker.options());
    options.add("--orphan-timeout=" + ORPHAN_TIMEOUT.toSeconds() + "s");
    if (gateway != null) {
      options.add("--await-servers=" + ORPHAN_TIMEOUT.toSeconds() + "s");
    }
    WorkerOrder order =
        new WorkerOrder(job.name(), job.uid(), job.endpoints(), options, itemCommand);
    folder.writeVariables(id, order.assignments());
    folder.writeWorker(
        id,
        new WorkerRequest(plan, optionsHash),
        Path.of("").toAbsolutePath(),
        order.command(worker.program(), id, /* tied= */ false));
    return id;
  }

  /** Returns a follower that reports a worker's output, and keeps it with the Job's other logs. */
  LogFollower follow(String id, PoolListener listener) {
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
   * Closes the run's folder.
   *
   * @param clean whether all allocations are known to be gone
   */
  void close(boolean clean) {
    folder.close(clean);
  }
}
