package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.ledger.JobSnapshot;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The workers that still hold items, although Slurm has ended their jobs. Proof of their death may
 * come later, when their node has rebooted.
 */
final class LostWorkers {
  private final Map<String, DeathCheck.Trace> traces = new HashMap<>();
  private final RunFolder folder;
  private final PoolListener listener;

  LostWorkers(RunFolder folder, PoolListener listener) {
    this.folder = folder;
    this.listener = listener;
  }

  void add(String worker, @Nullable SlurmJob job) {
    DeathCheck.Trace trace = folder.traceOf(worker, job);
    // A node that was only cut off still has the processes when it returns to service.
    traces.put(
        worker, new DeathCheck.Trace(trace.node(), trace.startedAt(), /* nodeFailed= */ true));
  }

  /** Forgets the workers whose leases have ended. */
  void observe(JobSnapshot job) {
    traces
        .keySet()
        .removeIf(id ->
            job.workers().stream().noneMatch(it -> it.info().id().equals(id) && job.isLive(it)));
  }

  Map<String, DeathCheck.Trace> traces() {
    return Map.copyOf(traces);
  }

  /** Frees the items of a worker that is certainly gone, if it is one of these. */
  void confirmDead(String worker) {
    DeathCheck.Trace trace = traces.remove(worker);
    if (trace != null) {
      listener.line(
          "",
          "%s has rebooted, so the items of worker %s go back to the queue."
              .formatted(trace.node(), worker));
      listener.gone(worker, EndReports.EXCUSE);
      folder.removeWorker(worker);
    }
  }
}
