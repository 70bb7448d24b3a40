package io.gleaner.coordinator.backend.slurm.command;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds out whether the commands of a worker whose Slurm job has ended are certainly gone. The
 * job's state alone does not prove that: Slurm also records a job as cancelled or timed out after
 * it has given up on the node. On a node that is still in service, Slurm has removed the processes.
 */
public record DeathCheck(SlurmCommands slurm) {
  private static final String STEP_PREFIX = "gleaner-";

  /** Slurm adds an asterisk to the state of a node that does not respond. */
  private static final Pattern IN_SERVICE =
      Pattern.compile(
          "(idle|mixed|allocated|completing|draining|drained|reserved|planned|maint)[^*]*");

  /** Returns the name of the step that runs a worker inside a surrounding job. */
  public static String stepName(String worker) {
    return STEP_PREFIX + worker;
  }

  /**
   * Returns those of the workers whose node is in service and that have no running step. Throws a
   * transient error if Slurm does not answer.
   *
   * @param nodes the node of each worker
   */
  public Set<String> confirm(Map<String, String> nodes) {
    if (nodes.isEmpty()) {
      return Set.of();
    }
    // The steps come first, because Slurm also drops them when it gives up on their node.
    Map<String, String> steps = steps();
    Map<String, String> states = table("sinfo", "--noheader", "--all", "--Node", "--format=%N|%T");
    return nodes.keySet().stream()
        .filter(worker -> !steps.containsKey(stepName(worker)))
        .filter(worker -> IN_SERVICE.matcher(states.getOrDefault(nodes.get(worker), "")).matches())
        .collect(Collectors.toSet());
  }

  /** Returns the ids of the user's running steps by their names. */
  public Map<String, String> steps() {
    return table("squeue", "--steps", "--noheader", "--all", "--me", "--format=%j|%i");
  }

  private Map<String, String> table(String... command) {
    return slurm
        .ask(List.of(command))
        .lines()
        .map(line -> line.strip().split("\\|", -1))
        .filter(row -> row.length == 2)
        .collect(Collectors.toMap(row -> row[0], row -> row[1], (first, repeated) -> first));
  }
}
