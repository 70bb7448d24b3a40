package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.batch.SlurmJob;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What Slurm said at one time about the user's jobs.
 *
 * @param dead the workers whose job has ended and whose commands are certainly gone
 */
record QueueListing(List<SlurmJob> jobs, Set<String> dead) {
  /**
   * Asks Slurm, and throws a transient error if it does not answer. Any thread may call this.
   *
   * @param lost the workers whose jobs have ended earlier, without proof of their death
   */
  static QueueListing read(
      Scheduler scheduler,
      RunFolder folder,
      List<SlurmAllocation> allocations,
      Map<String, DeathCheck.Trace> lost) {
    List<SlurmJob> jobs = scheduler.list();
    Map<String, SlurmJob> byId = new HashMap<>();
    jobs.forEach(job -> byId.put(job.id(), job));
    Map<String, DeathCheck.Trace> traces = new HashMap<>(lost);
    for (SlurmAllocation each : allocations) {
      SlurmJob job = byId.get(each.id);
      if (job == null || job.hasEnded()) {
        ScriptReport report = folder.report(each.worker);
        if (report.hasStarted() && report.exitCode().isEmpty()) {
          traces.put(each.worker, folder.traceOf(each.worker, job));
        }
      }
    }
    return new QueueListing(jobs, scheduler.confirmDead(traces));
  }
}
