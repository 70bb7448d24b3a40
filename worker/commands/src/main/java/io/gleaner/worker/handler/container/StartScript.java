package io.gleaner.worker.handler.container;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.SingleQuotes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.WarnSignal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the script that is a container's first process: start.sh, after the definitions that it
 * needs. A file keeps secrets out of the engine's arguments and records, and bytes as they are.
 */
final class StartScript {
  static final String FILE = "start";
  private static final String BODY = PackagedFile.text(StartScript.class, "start.sh");
  private static final long TICK_MILLIS = 50;

  /** The engine's own threads have used some of the process ids below this one. */
  private static final int FIRST_PID = 30;

  /**
   * Limits the ids that are skipped. The slots of SSH hosts are 1,000 apart, so this remainder
   * leaves 63 ids between one host and the next.
   */
  private static final int PIDS = 937;

  private StartScript() {}

  /** Returns the script for a command. Of two variables with one name, the later counts. */
  static Bytes of(
      Path folder,
      int slot,
      HandlerSettings settings,
      String umask,
      PrivateFolders inside,
      List<Bytes> words,
      List<Bytes> variables) {
    WarnSignal warning = settings.warnSignal();
    List<String> lines = new ArrayList<>();
    lines.add("_folder=" + SingleQuotes.quote(RawPath.name(folder)));
    lines.add("_pid=" + (FIRST_PID + (slot - 1) % PIDS));
    lines.add("_linger=" + settings.linger().toMillis() / TICK_MILLIS);
    lines.add("_grace=" + settings.grace().toMillis() / TICK_MILLIS);
    lines.add("_warning=" + (warning == null ? "" : warning.name()));
    lines.add("_lead=" + (warning == null ? 0 : warning.lead().toMillis() / TICK_MILLIS));
    lines.add("_output=" + SingleQuotes.quote(outputAmong(variables)));
    lines.add("_stream=" + (settings.isStream() ? "yes" : ""));
    lines.addAll(inside.shellFunctions());
    lines.add("umask " + umask);
    lines.add("cd " + SingleQuotes.quote(RawPath.name(Path.of(""))) + " || exit");
    lines.add("_command() {");
    List<Bytes> command = new ArrayList<>();
    for (Bytes variable : variables) {
      if (isExportable(variable)) {
        lines.add("export " + SingleQuotes.quote(variable));
      } else {
        command.add(variable);
      }
    }
    if (!command.isEmpty()) {
      command.add(0, Bytes.utf8("env"));
    }
    command.addAll(words);
    lines.add("exec " + command.stream().map(SingleQuotes::quote).collect(Collectors.joining(" ")));
    lines.add("}");
    lines.add(BODY);
    return Bytes.latin1(String.join("\n", lines));
  }

  private static Bytes outputAmong(List<Bytes> variables) {
    String prefix = "GLEANER_OUTPUT=";
    return variables.stream()
        .map(Bytes::latin1)
        .filter(variable -> variable.startsWith(prefix))
        .map(variable -> Bytes.latin1(variable.substring(prefix.length())))
        .findFirst()
        .orElse(Bytes.EMPTY);
  }

  /** A shell cannot set a name with a dot, or the name of an exported function. */
  static boolean isExportable(Bytes variable) {
    return variable.latin1().matches("(?s)[A-Za-z_]\\w*=.*");
  }
}
