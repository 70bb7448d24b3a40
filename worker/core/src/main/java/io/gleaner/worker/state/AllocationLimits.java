package io.gleaner.worker.state;

import java.time.Duration;

/**
 * The limits of a worker that runs in an allocation of a batch system.
 *
 * @param timeLimitMillis the time from now until the batch system ends the worker, or {@link #NONE}
 * @param idleMillis how long the worker stays without anything to run, or {@link #NONE}
 * @param preemptible whether the batch system may signal or suspend the worker's commands together
 *     with it
 * @param failsOverlongItems whether an item that outlasts the whole time limit fails for good
 * @param warnMillis how long before they are stopped items are warned, or {@link #NONE}
 */
public record AllocationLimits(
    long timeLimitMillis,
    long idleMillis,
    boolean preemptible,
    boolean failsOverlongItems,
    long warnMillis) {
  /** The value of a limit that does not apply. */
  public static final long NONE = -1;

  /** The limits of a worker that stays until it is asked to stop. */
  public static final AllocationLimits UNLIMITED = new AllocationLimits(NONE, NONE, false, false);

  /** Creates limits of which items are not warned. */
  public AllocationLimits(
      long timeLimitMillis, long idleMillis, boolean preemptible, boolean failsOverlongItems) {
    this(timeLimitMillis, idleMillis, preemptible, failsOverlongItems, NONE);
  }

  /** Returns a copy that warns items this long before the time limit stops them. */
  public AllocationLimits warning(Duration lead) {
    return new AllocationLimits(
        timeLimitMillis, idleMillis, preemptible, failsOverlongItems, lead.toMillis());
  }

  AllocationLimits sparingOverlongItems() {
    return new AllocationLimits(timeLimitMillis, idleMillis, preemptible, false, warnMillis);
  }
}
