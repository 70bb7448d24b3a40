package io.gleaner.coordinator.backend.slurm.command;

import io.gleaner.coordinator.batch.SlurmCommands;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds out whether the commands of a worker whose Slurm job has ended are certainly gone. The
 * job's state alone does not prove that: Slurm also records a job as cancelled or timed out after
 * it has given up on the node. On a node that is still in service, Slurm has removed the processes.
 * On one that has booted since the job began, none is left either.
 */
public record DeathCheck(SlurmCommands slurm) {
  private static final String STEP_PREFIX = "gleaner-";

  /** Slurm adds an asterisk to the state of a node that does not respond. */
  private static final Pattern IN_SERVICE =
      Pattern.compile(
          "(idle|mixed|allocated|completing|draining|drained|reserved|planned|maint)[^*]*");

  private static final Pattern BOOT_TIME =
      Pattern.compile("(?m)^NodeName=(\\S+) .*?\\bBootTime=([0-9]{1,15})\\b");

  /**
   * Where and since when the worker of an ended job ran.
   *
   * @param startedAt in seconds since the epoch, or 0 if Slurm has never said
   * @param nodeFailed whether the job ended because Slurm lost the node
   */
  public record Trace(String node, long startedAt, boolean nodeFailed) {}

  /** Returns the name of the step that runs a worker inside a surrounding job. */
  public static String stepName(String worker) {
    return STEP_PREFIX + worker;
  }

  /**
   * Returns those of the workers that are certainly gone. Throws a transient error if Slurm does
   * not answer.
   */
  public Set<String> confirm(Map<String, Trace> workers) {
    if (workers.isEmpty()) {
      return Set.of();
    }
    // The steps come first, because Slurm also drops them when it gives up on their node.
    Map<String, String> steps = steps();
    Map<String, String> states = table("sinfo", "--noheader", "--all", "--Node", "--format=%N|%T");
    Map<String, Long> boots = bootTimes(workers.values());
    Set<String> dead = new HashSet<>();
    workers.forEach((worker, trace) -> {
      boolean removed =
          !trace.nodeFailed()
              && !steps.containsKey(stepName(worker))
              && IN_SERVICE.matcher(states.getOrDefault(trace.node(), "")).matches();
      boolean rebooted =
          trace.startedAt() > 0 && boots.getOrDefault(trace.node(), 0L) > trace.startedAt();
      if (removed || rebooted) {
        dead.add(worker);
      }
    });
    return dead;
  }

  /** The exit code is ignored, because it also reports a single node that has been deleted. */
  private Map<String, Long> bootTimes(Collection<Trace> traces) {
    String nodes = traces.stream().map(Trace::node).distinct().collect(Collectors.joining(","));
    return BOOT_TIME
        .matcher(slurm.run(List.of("scontrol", "--oneliner", "show", "node", nodes)).text())
        .results()
        .collect(Collectors.toMap(it -> it.group(1), it -> Long.parseLong(it.group(2)), Math::min));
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
