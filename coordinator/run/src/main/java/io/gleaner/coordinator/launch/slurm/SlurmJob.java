package io.gleaner.coordinator.launch.slurm;

import java.util.List;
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
record SlurmJob(String id, String state, String reason, String partitions, String command) {
  /** The format in which {@code squeue} must print jobs for {@link #parse}. */
  static final String FORMAT = "%i|%T|%r|%P|%o";

  /** The final states in which Slurm or a person ended a job, rather than the job itself. */
  private static final Set<String> TAKEN_AWAY =
      Set.of("TIMEOUT", "PREEMPTED", "CANCELLED", "DEADLINE", "REVOKED", "NODE_FAIL", "BOOT_FAIL");

  private static final Set<String> ENDED_BY_ITSELF = Set.of("COMPLETED", "FAILED", "OUT_OF_MEMORY");

  /** Matches the reasons that only a different request or an administrator can clear. */
  private static final Pattern PERMANENT =
      Pattern.compile(
          "Partition(TimeLimit|NodeLimit|Config)|BadConstraints|DependencyNeverSatisfied|InvalidQOS"
              + "|(QOS|Account)NotAllowed|MaxMemPerLimit|(Assoc|QOS)Max\\w*Per(Job|Node)\\w*|QOSMin\\w+"
              + "|.*not permitted to use this partition.*");

  /** Reads the output of {@code squeue}, and skips lines that do not describe a job. */
  static List<SlurmJob> parse(String output) {
    return output
        .lines()
        .map(line -> line.strip().split("\\|", 5))
        .filter(fields -> fields.length == 5)
        .map(fields -> new SlurmJob(fields[0], fields[1], fields[2], fields[3], fields[4]))
        .toList();
  }

  boolean isPending() {
    return state.equals("PENDING");
  }

  /** Returns true once the job has ended, and Slurm has removed its processes or given up. */
  boolean hasEnded() {
    return wasTakenAway() || ENDED_BY_ITSELF.contains(state);
  }

  boolean wasTakenAway() {
    return TAKEN_AWAY.contains(state);
  }

  /** Returns true if waiting will not help this job. */
  boolean canNeverStart() {
    // With several partitions, the reason is that of just one of them.
    return isPending() && !partitions.contains(",") && PERMANENT.matcher(reason).matches();
  }
}
