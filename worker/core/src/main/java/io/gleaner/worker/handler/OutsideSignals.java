package io.gleaner.worker.handler;

/** Knows whether another program, such as Slurm, has told the worker's commands to stop. */
@FunctionalInterface
public interface OutsideSignals {
  /** Knows of no such signal. */
  OutsideSignals NONE = ranMillis -> false;

  /**
   * Returns true if such a signal may have reached an attempt that has just ended. It may wait a
   * moment to find that out, unless the attempt was short.
   */
  boolean mayHaveReached(long ranMillis);

  /**
   * Waits a moment after an attempt has failed, if such a signal may be the reason. The worker then
   * learns of the signal before it counts the failure.
   */
  default void awaitAfterFailure(int exitCode) {}
}
