package io.gleaner.worker.state;

/**
 * The limits of a worker that runs in an allocation of a batch system.
 *
 * @param timeLimitMillis the time from now until the batch system ends the worker, or {@link #NONE}
 * @param idleMillis how long the worker stays without anything to run, or {@link #NONE}
 * @param preemptible whether the batch system may signal the worker's commands together with it
 * @param failsOverlongItems whether an item that outlasts the whole time limit fails for good
 */
public record AllocationLimits(
    long timeLimitMillis, long idleMillis, boolean preemptible, boolean failsOverlongItems) {
  /** The value of a limit that does not apply. */
  public static final long NONE = -1;
}
