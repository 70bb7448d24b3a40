package io.gleaner.coordinator.backend.slurm.folder;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What the script of an allocation has written to its status file.
 *
 * @param node the node on which the script has started, or empty if it has not
 * @param startedAt when it has started, in seconds since the epoch on the node's clock, or 0
 * @param unreachable whether none of the coordinator's addresses has answered so far
 * @param signalled whether the script was asked to stop, by Slurm or by the run
 * @param exitCode the worker's exit code, once it has exited
 */
public record ScriptReport(
    String node, long startedAt, boolean unreachable, boolean signalled, OptionalInt exitCode) {
  public static final ScriptReport NOTHING = parse("");

  /** Reads the complete lines of a status file. */
  static ScriptReport parse(String text) {
    List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    return new ScriptReport(
        value(lines, "started ").orElse(""),
        value(lines, "time ")
            .filter(time -> time.matches("[0-9]{1,15}"))
            .map(Long::parseLong)
            .orElse(0L),
        lines.contains("unreachable") && !lines.contains("reached"),
        lines.contains("signalled"),
        value(lines, "exit ").filter(code -> code.matches("[0-9]{1,3}")).stream()
            .mapToInt(Integer::parseInt)
            .findFirst());
  }

  private static Optional<String> value(List<String> lines, String prefix) {
    return lines.stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .findFirst();
  }

  public boolean hasStarted() {
    return !node.isEmpty();
  }
}
