package io.gleaner.coordinator.cli.relaunch;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.SingleQuotes;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.Executables;
import io.gleaner.process.OwnSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Starts another {@code gleaner} command in a new process, through the launcher script and with the
 * environment that this process was called with.
 *
 * @param subcommand such as {@code run}
 * @param servers the configured servers, or empty for embedded ones
 */
record GleanerProcess(
    CliContext context, String subcommand, List<Bytes> arguments, Optional<Endpoints> servers) {
  /**
   * Runs the shell commands in the file {@code $1}, and removes the file. They are not arguments,
   * because Java can pass only valid text. The launcher is read by this same shell, because dash
   * does not pass exported bash functions on to another.
   */
  private static final String SHELL =
      "gleaner_start=$(cat -- \"$1\") && rm -f -- \"$1\" && eval \"$gleaner_start\"";

  /**
   * Starts the process.
   *
   * @param builder has the working folder and the standard streams of the process
   * @param scratch a private folder for a temporary file
   * @param ownSession whether the process is to outlive the terminal
   */
  Process start(ProcessBuilder builder, Path scratch, boolean ownSession) {
    List<String> command = new ArrayList<>();
    if (ownSession) {
      command.addAll(OwnSession.prefix(context.env()));
    }
    command.addAll(List.of("/bin/sh", "-c", SHELL, CliContext.PROGRAM, write(scratch).toString()));
    Map<String, String> env = builder.environment();
    CallerEnvironment.restore(env);
    env.keySet()
        .removeIf(name ->
            Endpoints.VARIABLES.contains(name) && !name.equals(Endpoints.FROM_BROKER_VARIABLE));
    servers.ifPresent(found -> {
      env.put(Endpoints.BROKER_VARIABLE, found.broker().toString());
      env.put(Endpoints.LEDGER_VARIABLE, found.ledger().toString());
    });
    try {
      return builder.command(command).start();
    } catch (IOException e) {
      throw GleanerException.permanent(
          "Gleaner could not start its own program: " + e.getMessage(), e);
    }
  }

  private Path write(Path scratch) {
    String home = context.env().getOrDefault(Executables.HOME_VARIABLE, "");
    GleanerException.refuseIf(
        home.isEmpty(),
        "Gleaner cannot find its own program, because %s is not set. Start Gleaner with bin/gleaner."
            .formatted(Executables.HOME_VARIABLE));
    StringBuilder script = new StringBuilder();
    CallerEnvironment.openFiles(context.env())
        .ifPresent(limit -> script.append("ulimit -Sn ").append(limit).append('\n'));
    script.append(
        arguments.stream()
            .map(SingleQuotes::quote)
            .collect(Collectors.joining(" ", "set -- " + subcommand + " ", "\n")));
    script.append("gleaner_script=").append(SingleQuotes.quote(Bytes.utf8(home + "/bin/gleaner")));
    script.append("\n. \"$gleaner_script\"\n");
    try {
      Path file = Files.createTempFile(scratch, "start", ".sh");
      return DiskSpace.insist(
          file, () -> Files.write(file, Bytes.latin1(script.toString()).array()));
    } catch (IOException e) {
      throw FileErrors.writing(scratch, e);
    }
  }
}
