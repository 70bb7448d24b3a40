package io.gleaner.resources;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The job of a batch scheduler in which a process runs. */
public final class SchedulerJob {

  private SchedulerJob() {}

  /**
   * Returns what tells this job of Slurm, PBS, LSF or Grid Engine from the others on its node, or
   * an empty text outside a job.
   */
  public static String id(Map<String, String> env) {
    // The tasks of an array share their job's number under LSF and Grid Engine.
    return Stream.of(
            List.of("SLURM_JOB_ID"),
            List.of("PBS_JOBID"),
            List.of("LSB_JOBID", "LSB_JOBINDEX"),
            List.of("SGE_TASK_ID", "JOB_ID"))
        .filter(names -> env.containsKey(names.get(0)))
        .map(names ->
            names.stream().map(name -> env.getOrDefault(name, "")).collect(Collectors.joining(" ")))
        .findFirst()
        .orElse("");
  }
}
