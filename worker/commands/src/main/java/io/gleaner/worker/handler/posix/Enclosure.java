package io.gleaner.worker.handler.posix;

import java.util.List;

/**
 * The place where a command runs if the worker's child is only a client, as that of a container
 * engine is. Implementations must be thread-safe.
 */
public interface Enclosure {
  /** Sends a signal to the command's processes, without waiting for the engine. */
  void signal(int signal);

  /** Returns true if the command and its background processes are known to have ended. */
  boolean hasFinished();

  /** Returns those of the command's processes that this system shows. */
  List<Integer> processes();

  /** Waits until none of the command's processes is left. The client has ended by then. */
  void remove();

  /** Returns the command's CPU time after {@link #remove}, or -1 if it is not known. */
  long cpuMillis();

  /** Returns whether the engine enforces the limit on memory, because the worker cannot. */
  boolean limitsMemory();
}
