package io.gleaner.coordinator.backend.slurm.command;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What Slurm says about one of its jobs.
 *
 * @param state a state such as PENDING or TIMEOUT
 * @param reason why the job is in that state, such as Priority
 * @param partitions the partitions in which the job may run, separated by commas
 * @param command the path of the batch script, which newer versions follow with its arguments
 */
public record SlurmJob(String id, String state, String reason, String partitions, String command) {
  /** The format in which {@code squeue} must print jobs for {@link #parse}. */
  static final String FORMAT = "%i|%T|%r|%P|%o";

  /** The final states in which Slurm or a person ended a job, rather than the job itself. */
  private static final Set<String> TAKEN_AWAY =
      Set.of("TIMEOUT", "PREEMPTED", "CANCELLED", "DEADLINE", "NODE_FAIL", "BOOT_FAIL");

  private static final Set<String> ENDED_BY_ITSELF = Set.of("COMPLETED", "FAILED", "OUT_OF_MEMORY");

  /** Matches the reasons that only a different request or an administrator can clear. */
  private static final Pattern PERMANENT =
      Pattern.compile(
          "Partition(TimeLimit|NodeLimit|Config)|BadConstraints|DependencyNeverSatisfied|InvalidQOS"
              + "|(QOS|Account)NotAllowed|MaxMemPerLimit|(Assoc|QOS)Max\\w*Per(Job|Node)\\w*|QOSMin\\w+"
              + "|.*not permitted to use this partition.*");

  /**
   * Reads the output of {@code squeue}, and skips lines that do not describe a job. A federation
   * may list a job once for each cluster, and then the copy that was not revoked counts.
   */
  static List<SlurmJob> parse(String output) {
    Map<String, SlurmJob> jobs = new LinkedHashMap<>();
    output
        .lines()
        .map(line -> line.strip().split("\\|", 5))
        .filter(fields -> fields.length == 5)
        .map(fields -> new SlurmJob(fields[0], fields[1], fields[2], fields[3], fields[4]))
        .forEach(job -> jobs.merge(job.id, job, (one, other) -> one.isRevoked() ? other : one));
    return List.copyOf(jobs.values());
  }

  /** Returns true if another cluster of the federation has started the job, which may still run. */
  private boolean isRevoked() {
    return state.equals("REVOKED");
  }

  public boolean isPending() {
    return state.equals("PENDING");
  }

  /** Returns true once the job has ended, and Slurm has removed its processes or given up. */
  public boolean hasEnded() {
    return wasTakenAway() || ENDED_BY_ITSELF.contains(state);
  }

  /** Returns true if the job has ended, and not because Slurm has lost contact with its node. */
  public boolean hasLeftItsNode() {
    return hasEnded() && !state.equals("NODE_FAIL");
  }

  public boolean wasTakenAway() {
    return TAKEN_AWAY.contains(state);
  }

  /** Returns true if the job waits for resources that only the user's own jobs can free. */
  public boolean waitsForOwnJobs() {
    return hasOnePartition()
        && isPending()
        && reason.contains("PerUser")
        && SizeLimit.namedIn(reason).isPresent();
  }

  /** Returns true if waiting will not help this job. */
  public boolean canNeverStart() {
    return hasOnePartition() && isPending() && PERMANENT.matcher(reason).matches();
  }

  /** With several partitions, the reason is that of just one of them. */
  private boolean hasOnePartition() {
    return !partitions.contains(",");
  }
}
