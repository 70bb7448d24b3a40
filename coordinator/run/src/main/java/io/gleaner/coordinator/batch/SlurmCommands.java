package io.gleaner.coordinator.batch;

import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.Executables;
import io.gleaner.process.OwnSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs Slurm's programs, in an environment without the variables that would disturb them. */
public record SlurmCommands(Map<String, String> env) {
  /** Slurm's programs give up by themselves well before this. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * Matches the variables that describe a surrounding job, that filter or reformat what the
   * programs print, or that would turn a submission into something else. Those that locate the
   * cluster stay, and so do the user's defaults such as SBATCH_ACCOUNT.
   */
  private static final Pattern DISTURBING =
      Pattern.compile(
          "SLURM_(?!(CONF|CONF_SERVER|CLUSTERS|JWT)$).*|(SLURMD|SRUN|SQUEUE|SCANCEL|SINFO|SCONTROL)_.*"
              + "|SBATCH_(ARRAY_INX|WAIT|CLUSTERS|REQUEUE|INPUT)");

  /** Matches the errors of a controller that is busy, restarting or unreachable. */
  private static final Pattern TEMPORARY =
      Pattern.compile(
          "(?i)timed out|temporarily|unable to contact|connection (failure|refused|reset)"
              + "|zero bytes were transmitted|try again|standby mode");

  /**
   * What a program printed.
   *
   * @param error its standard error on one line
   * @param isTemporaryFailure whether the same command may succeed later
   */
  public record Output(boolean succeeded, String text, String error, boolean isTemporaryFailure) {}

  /** Throws a configuration error unless all these programs are on the PATH. */
  public void require(String... programs) {
    for (String program : programs) {
      GleanerException.refuseIf(
          !Executables.exists(program, env),
          "Slurm's %s is not on the PATH. Start the run on a machine that can submit jobs, such as a login node."
              .formatted(program));
    }
  }

  /** Prepares a program. It gets its own session, so that Ctrl-C reaches only the coordinator. */
  public ProcessBuilder prepare(List<String> command) {
    List<String> words = new ArrayList<>(OwnSession.prefix(env));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words);
    Map<String, String> variables = builder.environment();
    // Variables that are not replaced keep their bytes, even if those are not valid text.
    env.forEach((name, value) -> {
      if (!value.equals(System.getenv(name))) {
        variables.put(name, value);
      }
    });
    // Slurm stores a job's environment, so it must not hold the passwords of the servers.
    variables
        .keySet()
        .removeIf(name -> Endpoints.VARIABLES.contains(name) || DISTURBING.matcher(name).matches());
    if (command.get(0).matches("scontrol|squeue")) {
      // Print times as seconds since the epoch.
      variables.put("SLURM_TIME_FORMAT", "%s");
    }
    return builder;
  }

  /** Runs a program to its end. Throws {@link StoppedException} if the thread is interrupted. */
  public Output run(List<String> command) {
    ShortProgram.Result result = ShortProgram.of(prepare(command), TIMEOUT).run();
    if (result.end() == ShortProgram.End.INTERRUPTED) {
      throw new StoppedException();
    }
    if (result.end() != ShortProgram.End.EXITED) {
      return new Output(
          false, "", command.get(0) + " " + result.problem(), /* isTemporaryFailure= */ true);
    }
    String error =
        result
            .errors()
            .lines()
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .collect(Collectors.joining("; "));
    return new Output(
        result.succeeded(),
        result.output().text(),
        error,
        !result.succeeded() && TEMPORARY.matcher(error).find());
  }

  /** Returns what a program prints, or throws a transient error with its message if it fails. */
  public String ask(List<String> command) {
    Output output = run(command);
    if (!output.succeeded()) {
      throw GleanerException.unreachable(
          "%s failed: %s".formatted(command.get(0), output.error()), null);
    }
    return output.text();
  }

  @Override
  public String toString() {
    return "Slurm's programs";
  }
}
