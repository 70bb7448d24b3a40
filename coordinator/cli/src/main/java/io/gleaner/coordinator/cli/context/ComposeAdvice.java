package io.gleaner.coordinator.cli.context;

import java.util.regex.Pattern;

/** Words the advice for a user of the compose file, who sets variables and has no gleaner run. */
public final class ComposeAdvice {
  /** Without --no-deps, compose would also start workers, perhaps with the sample's command. */
  private static final String PROGRAM = "docker compose run --rm --no-deps coordinator";

  private static final Pattern JOB_COMMAND =
      Pattern.compile(
          "(?<![\\w./-])gleaner (?=(?:cancel|dead-letters|declare-dead|delete|logs|results|resume|retry|status)\\b)");

  private ComposeAdvice() {}

  /** Returns a message whose commands begin with the way in which compose runs the program. */
  static String callable(String message) {
    return JOB_COMMAND.matcher(message).replaceAll(PROGRAM + " ");
  }

  /** Says how to retry a Job. Workers that are still restarting would use the old command. */
  public static String retry(String job) {
    return "to try again, run this line with the same variables and -f options, and then start the Job as before: docker compose stop worker && %s retry %s"
        .formatted(PROGRAM, job);
  }

  /** Says what to do about a Job whose workers have all exited. */
  public static String noWorkers(String job) {
    return "Job %s has no worker left; docker compose logs worker shows their output. Check COMMAND, COMMAND_IMAGE, WORKER_OPTIONS and WORKER_MEMORY, and start the Job again. Finished items are kept."
        .formatted(job);
  }
}
