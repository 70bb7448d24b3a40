package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.command.SlurmJob;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What Slurm said at one time about the user's jobs.
 *
 * @param dead the workers whose job has ended and whose commands Slurm has removed
 */
record QueueListing(List<SlurmJob> jobs, Set<String> dead) {
  /** Asks Slurm, and throws a transient error if it does not answer. Any thread may call this. */
  static QueueListing read(Scheduler scheduler, RunFolder folder, List<Allocation> allocations) {
    List<SlurmJob> jobs = scheduler.list();
    Set<String> mayRun =
        jobs.stream()
            .filter(job -> !job.hasLeftItsNode())
            .map(SlurmJob::id)
            .collect(Collectors.toSet());
    Map<String, String> nodes = new HashMap<>();
    for (Allocation each : allocations) {
      if (!mayRun.contains(each.id)) {
        ScriptReport report = folder.report(each.worker);
        if (report.hasStarted() && report.exitCode().isEmpty()) {
          nodes.put(each.worker, report.node());
        }
      }
    }
    return new QueueListing(jobs, scheduler.confirmDead(nodes));
  }
}
