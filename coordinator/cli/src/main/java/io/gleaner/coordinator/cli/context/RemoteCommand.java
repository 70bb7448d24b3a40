package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.control.RunElsewhereException;
import io.gleaner.coordinator.job.files.LastProgress;
import io.gleaner.coordinator.owner.Owner;
import io.gleaner.platform.ThisHost;
import io.gleaner.process.Executables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the command line that repeats a command on the node that has its Job. */
public final class RemoteCommand {
  private RemoteCommand() {}

  /** Prints the line, unless the Job is in a container that has this machine's name. */
  public static void suggest(
      CliContext context, RunElsewhereException run, List<String> arguments) {
    if (!run.owner().node().equals(ThisHost.name())) {
      String slurmNode = run.progress().map(LastProgress::slurmNode).orElse("");
      context.sayVerbatim(
          "to run this command there: " + line(run.owner(), slurmNode, arguments, context.env()));
    }
  }

  /** Prefers srun for a run on a compute node, because many sites allow no login there. */
  private static String line(
      Owner owner, String slurmNode, List<String> arguments, Map<String, String> env) {
    boolean fullScreen = arguments.get(0).equals("top");
    String command = ShellWords.quoted(command(arguments, env));
    if (!owner.slurmJob().isEmpty() && !slurmNode.isEmpty()) {
      return "srun --jobid=%s --overlap -N1 -n1 -w %s %senv %s"
          .formatted(
              owner.slurmJob(), ShellWords.quoted(slurmNode), fullScreen ? "--pty " : "", command);
    }
    // A login has neither this folder nor the modules of this shell.
    String script =
        "cd %s && env %s %s"
            .formatted(
                ShellWords.quoted(Path.of("").toAbsolutePath().toString()),
                ShellWords.quoted("JAVA_HOME=" + System.getProperty("java.home")),
                command);
    return (fullScreen ? "ssh -t " : "ssh ") + ShellWords.quoted(List.of(owner.node(), script));
  }

  /** Returns the arguments for env that run this program on the same state folder. */
  private static List<String> command(List<String> arguments, Map<String, String> env) {
    List<String> words = new ArrayList<>();
    if (env.containsKey("XDG_STATE_HOME")) {
      words.add("XDG_STATE_HOME=" + env.get("XDG_STATE_HOME"));
    }
    String home = env.getOrDefault(Executables.HOME_VARIABLE, "");
    words.add(home.isEmpty() ? CliContext.PROGRAM : home + "/bin/gleaner");
    words.addAll(arguments);
    return words;
  }
}
