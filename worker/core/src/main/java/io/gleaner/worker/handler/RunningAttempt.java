package io.gleaner.worker.handler;

/**
 * A handle for stopping an attempt. Its methods may be called at any time and any number of times.
 *
 * <p>An attempt never succeeds if a stop reaches it before its work has ended, whatever its command
 * or code then reports. So an outcome that is a success always stands for finished work.
 */
public interface RunningAttempt {
  /**
   * Asks the attempt to stop, by sending SIGTERM to a command's process group or by interrupting
   * Java code. An attempt whose work has already ended goes on storing its output.
   */
  void terminate();

  /**
   * Forces the attempt to stop, by sending SIGKILL to a command's process group. Java code is
   * interrupted, and the worker halts if it does not return within the grace period. An output that
   * is still being stored is abandoned.
   */
  void kill();

  /** Returns true if the worker wants the attempt to give up. A timeout does not count. */
  default boolean stopRequested() {
    return false;
  }

  /** Returns true if the attempt reported a success after it had been told to stop. */
  default boolean discardedSuccess() {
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
