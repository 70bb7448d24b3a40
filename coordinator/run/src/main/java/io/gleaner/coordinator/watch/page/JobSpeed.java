package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.watch.statistics.RateMeter;
import io.gleaner.ledger.JobSnapshot;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Measures how many items of a Job end per second. It starts anew after a time in which the Job
 * could not move or was not watched, because that time says nothing about its speed. Not
 * thread-safe.
 */
public final class JobSpeed {
  /** A browser may update a hidden tab only once a minute. */
  private static final long MAX_UNWATCHED_MILLIS = 90_000;

  private final RateMeter rate = new RateMeter();
  private long updatedAt;

  /**
   * Records the Job's state at a time of a monotonic clock, and returns its speed if that is known.
   *
   * @param standstill why the Job stands still, if it does
   */
  public OptionalDouble update(
      long nowMillis, JobSnapshot job, Optional<StandstillReport> standstill) {
    boolean isHalted = job.ended() || job.view().suspended();
    // The pauses that a service asks for will go on, so they belong to the speed.
    boolean isStuck = standstill.filter(it -> it.cause() != Cause.PAUSED).isPresent();
    if (isHalted || isStuck || nowMillis - updatedAt > MAX_UNWATCHED_MILLIS) {
      rate.restart();
    }
    updatedAt = nowMillis;
    return rate.update(nowMillis, job.done() + job.failed());
  }
}
