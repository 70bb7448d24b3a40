package io.gleaner.worker.state;

import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * What a worker with {@link AllocationLimits} remembers.
 *
 * @param stopAt when running items must be stopped to keep the time limit, or {@link
 *     MachineState#NEVER}
 * @param idleSince since when the worker has had nothing to run, or {@link MachineState#NEVER}
 * @param durations how long the latest items took, in milliseconds
 * @param expectedMillis the time within which nine of ten of those items have finished
 * @param warned whether the running items have been warned that they will be stopped
 * @param handover whether the worker's run is being requeued
 */
record AllocationState(
    AllocationLimits limits,
    long startedAt,
    long stopAt,
    long idleSince,
    PVector<Long> durations,
    long expectedMillis,
    Departure departure,
    boolean warned,
    boolean handover) {
  private static final int DURATIONS_KEPT = 32;

  /** The time for returning the items and exiting, after their grace period. */
  private static final long EXIT_MILLIS = 5_000;

  /** An end that moves by less than this was only measured imprecisely. */
  private static final long TOLERANCE_MILLIS = 10_000;

  /** Why the worker leaves before its Job has ended. */
  enum Departure {
    NONE,
    IDLE,
    TIME_LIMIT,
    SIGNAL
  }

  static AllocationState begin(AllocationLimits limits, long graceMillis, long now) {
    long limit = limits.timeLimitMillis();
    long stopAt =
        limit == AllocationLimits.NONE
            ? MachineState.NEVER
            : now + limit - reserveMillis(limit, graceMillis);
    return new AllocationState(
        limits, now, stopAt, now, TreePVector.empty(), 0, Departure.NONE, false, false);
  }

  /** Returns how long before the end of an allocation of this length its items are stopped. */
  static long reserveMillis(long limitMillis, long graceMillis) {
    return Math.min(graceMillis + EXIT_MILLIS, limitMillis / 4);
  }

  /**
   * Returns a copy with another {@link #stopAt}. An item that outlasts an allocation which was cut
   * short, as by a preemption, may still fit into the next.
   */
  AllocationState stoppingAt(long time) {
    AllocationLimits kept =
        time < stopAt - TOLERANCE_MILLIS ? limits.sparingOverlongItems() : limits;
    return new AllocationState(
        kept, startedAt, time, idleSince, durations, expectedMillis, departure, warned, handover);
  }

  AllocationState withHandover(boolean underWay) {
    return new AllocationState(
        limits,
        startedAt,
        stopAt,
        idleSince,
        durations,
        expectedMillis,
        departure,
        warned,
        underWay);
  }

  AllocationState idleSince(long time) {
    return time == idleSince
        ? this
        : new AllocationState(
            limits,
            startedAt,
            stopAt,
            time,
            durations,
            expectedMillis,
            departure,
            warned,
            handover);
  }

  AllocationState leaving(Departure why) {
    return new AllocationState(
        limits, startedAt, stopAt, idleSince, durations, expectedMillis, why, warned, handover);
  }

  AllocationState afterWarning() {
    return new AllocationState(
        limits, startedAt, stopAt, idleSince, durations, expectedMillis, departure, true, handover);
  }

  /**
   * Returns the time from which the limit may end an item: that of the warning, or else {@link
   * #stopAt}. Items get at least half of the allocation, because they may exit when they are
   * warned.
   */
  long endsAt() {
    return stopAt == MachineState.NEVER || limits.warnMillis() == AllocationLimits.NONE
        ? stopAt
        : stopAt - Math.min(limits.warnMillis(), (stopAt - startedAt) / 2);
  }

  /** Returns a copy that knows of one more finished item. */
  AllocationState after(long millis) {
    PVector<Long> latest =
        (durations.size() < DURATIONS_KEPT ? durations : durations.minus(0)).plus(millis);
    // One very slow item among many must not make the worker give up most of its time.
    long[] sorted = latest.stream().mapToLong(Long::longValue).sorted().toArray();
    long expected = sorted[sorted.length - 1 - sorted.length / 10];
    return new AllocationState(
        limits, startedAt, stopAt, idleSince, latest, expected, departure, warned, handover);
  }
}
