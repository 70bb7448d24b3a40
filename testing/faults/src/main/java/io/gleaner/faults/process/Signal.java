package io.gleaner.faults.process;

import java.util.ArrayList;
import java.util.List;

/** A signal that the harness sends. */
public enum Signal {
  /** Ends a process at once. */
  KILL,
  /** Asks a process to stop. */
  TERM,
  /** Makes a JVM print a thread dump. */
  QUIT,
  /** Freezes a process. */
  STOP,
  /** Thaws a frozen process. */
  CONT;

  /** Sends this signal to the processes, and ignores those that are already gone. */
  public void send(Iterable<Long> pids) {
    List<String> command = new ArrayList<>();
    command.add("kill");
    command.add("-" + name());
    pids.forEach(pid -> command.add(Long.toString(pid)));
    if (command.size() > 2) {
      Command.quietly(command);
    }
  }

  public void send(long pid) {
    send(List.of(pid));
  }
}
