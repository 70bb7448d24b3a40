package io.gleaner.coordinator.batch;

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
 * @param times when the job has started and will end, which is only a forecast while it is pending
 */
public record SlurmJob(
    String id, String state, String reason, String partitions, String command, Times times) {
  /** The format in which {@code squeue} must print jobs for {@link #parse}. */
  public static final String FORMAT = "%i|%T|%r|%P|%S %e|%o";

  /** Matches the reasons of holds that Slurm imposes by itself, as after a failed prolog. */
  private static final Pattern HELD = Pattern.compile("(?i).*requeued.*held.*|JobHoldMaxRequeue");

  private static final Set<String> HELD_STATES =
      Set.of("REQUEUE_HOLD", "SPECIAL_EXIT", "RESV_DEL_HOLD");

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

  /** A job's start and end in seconds since the epoch, each of which is 0 if it is not known. */
  public record Times(long start, long end) {
    public static final Times UNKNOWN = new Times(0, 0);

    /** Reads two words, as {@link #text} and {@code squeue} print them. */
    public static Times parse(String text) {
      String[] words = text.split(" ", -1);
      return words.length == 2 ? new Times(seconds(words[0]), seconds(words[1])) : UNKNOWN;
    }

    private static long seconds(String word) {
      return word.matches("[0-9]{1,15}") ? Long.parseLong(word) : 0;
    }

    public String text() {
      return start + " " + end;
    }
  }

  /**
   * Reads the output of {@code squeue}, and skips lines that do not describe a job. A federation
   * may list a job once for each cluster, and then the copy that was not revoked counts.
   */
  public static List<SlurmJob> parse(String output) {
    Map<String, SlurmJob> jobs = new LinkedHashMap<>();
    output
        .lines()
        .map(line -> line.strip().split("\\|", 6))
        .filter(fields -> fields.length == 6)
        .map(fields ->
            new SlurmJob(
                fields[0], fields[1], fields[2], fields[3], fields[5], Times.parse(fields[4])))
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

  /** Returns true if Slurm has paused the job's processes, and keeps them. */
  public boolean isSuspended() {
    return state.equals("SUSPENDED") || state.equals("STOPPED");
  }

  /** Returns true if Slurm holds the job after a failure. A person's hold does not count. */
  public boolean isHeldBySlurm() {
    return HELD_STATES.contains(state) || (isPending() && HELD.matcher(reason).matches());
  }

  /** Returns true once the job has ended, and Slurm has removed its processes or given up. */
  public boolean hasEnded() {
    return isFinal(state);
  }

  static boolean isFinal(String state) {
    return TAKEN_AWAY.contains(state) || ENDED_BY_ITSELF.contains(state);
  }

  /** Returns true if the job has ended because Slurm has lost contact with its node. */
  public boolean hasLostItsNode() {
    return state.equals("NODE_FAIL");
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
