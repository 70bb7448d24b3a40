package io.gleaner.worker.handler.posix;

/**
 * Tracks the process groups that must be killed if the worker dies. Implementations must be
 * thread-safe.
 */
public interface ProcessGuard {
  /** Registers a process group that has just been started. Takes microseconds and never fails. */
  void add(int group);

  /**
   * Unregisters a process group, before the system can reuse its id. Takes microseconds and never
   * fails.
   */
  void remove(int group);

  /** Returns for how long the guard has paused the commands so far, including a pause under way. */
  default long pausedNanos() {
    return 0;
  }
}
