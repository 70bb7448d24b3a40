package io.gleaner.faults.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Processes that the harness has stopped with SIGSTOP. Those that were stopped already are left
 * out, so that thawing never continues a command that Gleaner has paused.
 */
public final class FrozenProcesses {
  private final List<Long> frozen = new ArrayList<>();

  /** Freezes these processes, but not their children. */
  public void freeze(List<Long> pids) {
    List<Long> running = pids.stream().filter(pid -> !ProcFs.stopped(pid)).toList();
    Signal.STOP.send(running);
    frozen.addAll(0, running);
  }

  /**
   * Freezes these processes and their descendants. Parents come first, so that no new child is
   * missed.
   */
  public void freezeTrees(List<Long> roots) {
    if (!roots.isEmpty()) {
      freeze(roots);
      freezeTrees(
          ProcFs.pids().stream().filter(pid -> roots.contains(ProcFs.parent(pid))).toList());
    }
  }

  /** Continues the processes. Guards come last, because they may pause commands at once. */
  public void thaw() {
    Map<Boolean, List<Long>> byGuard =
        new TreeMap<>(
            frozen.stream()
                .collect(
                    Collectors.partitioningBy(
                        pid -> ProcFs.commandLine(pid).contains("gleaner-guard"))));
    Signal.CONT.send(byGuard.values().stream().flatMap(List::stream).toList());
  }
}
