package io.gleaner.worker.handler;

/**
 * A handle for stopping an attempt. Its methods may be called at any time and any number of times.
 */
public interface RunningAttempt {
  /**
   * Asks the attempt to stop, by sending SIGTERM to a command's process group or by interrupting
   * Java code.
   */
  void terminate();

  /**
   * Forces the attempt to stop, by sending SIGKILL to a command's process group. Java code is
   * interrupted, and the worker halts if it does not return within the grace period.
   */
  void kill();

  /** Returns true if the worker has asked the attempt to stop. A timeout does not count. */
  default boolean stopRequested() {
    return false;
  }

  /** Tells the attempt, with the signal of --warn-signal, that the worker will stop it soon. */
  default void warn() {}

  /** Returns true if a warning has reached the attempt, for whatever reason. */
  default boolean warned() {
    return false;
  }

  /** Returns true if the attempt has reached its timeout, or has been warned of it. */
  default boolean ranOutOfTime() {
    return false;
  }

  /** Returns true if the handler has added items, which count only if the attempt succeeds. */
  default boolean addedItems() {
    return false;
  }
}
