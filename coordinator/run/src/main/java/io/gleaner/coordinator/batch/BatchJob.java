package io.gleaner.coordinator.batch;

import io.gleaner.process.Executables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One start of a user's batch job, in which a run takes place.
 *
 * @param id the job's number, or for a task of an array a text such as {@code 12_3}
 * @param restarts how often Slurm had requeued the job before this start
 * @param partition the job's partition, or an empty text if it is not known
 */
public record BatchJob(String id, int restarts, String partition) {
  /** A regular expression for an {@link #id}. */
  public static final String ID = "[0-9]+(?:_[0-9]+)?";

  private static final Pattern STATE = Pattern.compile("\\sJobState=(\\w+)");
  private static final Pattern RESTARTS = Pattern.compile("\\sRestarts=([0-9]{1,9})\\s");

  /** What has become of the job since this start. */
  public enum Fate {
    /** The job waits for its next start, or has had it. */
    REQUEUED,
    NOT_REQUEUED,
    /** The job has ended, or this machine has no Slurm that knows it. */
    GONE,
    /** Slurm's controller is busy or out of reach. */
    NO_ANSWER
  }

  /** Returns the id of the Slurm job that has these variables, or an empty text. */
  public static String idIn(Map<String, String> env) {
    // The plain id of an array's last task stands for the whole array.
    String task = env.get("SLURM_ARRAY_JOB_ID") + "_" + env.get("SLURM_ARRAY_TASK_ID");
    String id = task.matches(ID) ? task : env.getOrDefault("SLURM_JOB_ID", "");
    return id.matches(ID) ? id : "";
  }

  /**
   * Returns the batch job that has these variables, unless it is an allocation of Gleaner's own.
   */
  public static Optional<BatchJob> of(Map<String, String> env) {
    if (!env.getOrDefault("ENVIRONMENT", "").equals("BATCH")
        || idIn(env).isEmpty()
        || env.getOrDefault("GLEANER_SLURM_JOB", "").equals(env.get("SLURM_JOB_ID"))) {
      return Optional.empty();
    }
    String restarts = env.getOrDefault("SLURM_RESTART_COUNT", "");
    return Optional.of(
        new BatchJob(
            idIn(env),
            restarts.matches("[0-9]{1,9}") ? Integer.parseInt(restarts) : 0,
            env.getOrDefault("SLURM_JOB_PARTITION", "").replaceAll("\\s", "")));
  }

  /** Asks Slurm what has become of the job. */
  public Fate ask(SlurmCommands slurm) {
    if (!Executables.exists("scontrol", slurm.env())) {
      return Fate.GONE;
    }
    SlurmCommands.Output shown = slurm.run(List.of("scontrol", "show", "job", id));
    if (shown.isTemporaryFailure()) {
      return Fate.NO_ANSWER;
    }
    Matcher state = STATE.matcher(shown.text());
    if (!state.find() || SlurmJob.isFinal(state.group(1))) {
      return Fate.GONE;
    }
    Matcher count = RESTARTS.matcher(shown.text());
    return state.group(1).equals("PENDING")
            || (count.find() && Integer.parseInt(count.group(1)) > restarts)
        ? Fate.REQUEUED
        : Fate.NOT_REQUEUED;
  }
}
