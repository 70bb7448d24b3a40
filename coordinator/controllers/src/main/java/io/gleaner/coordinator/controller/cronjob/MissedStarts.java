package io.gleaner.coordinator.controller.cronjob;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled times that have passed since a CronJob last started a Job. This follows {@code
 * mostRecentScheduleTime} in Kubernetes' controller.
 *
 * @param mostRecent the latest of those times, or null if none has passed
 * @param areTooMany whether more than about 100 times have passed, which deserves a warning
 * @param neverDue whether the schedule has no further time, as with 31 February
 * @param searchFrom the time after which to search for the next scheduled time
 */
record MissedStarts(
    @Nullable Instant mostRecent, boolean areTooMany, boolean neverDue, Instant searchFrom) {
  /**
   * The cap on the seconds that {@link #after} adds. A thousand years is longer than any real
   * deadline, and cannot overflow an Instant.
   */
  private static final long MAX_SECONDS = Duration.ofDays(365_000).toSeconds();

  private static final int MAX_MISSED_STARTS = 100;

  /**
   * An extra delay on each timer, so that the scheduled time has really passed even if the clock
   * was set back slightly. Kubernetes calls it {@code nextScheduleDelta}.
   */
  private static final Duration TIMER_MARGIN = Duration.ofMillis(100);

  /**
   * Finds the scheduled times between the last started Job, or else the CronJob's creation, and
   * now. If {@code withDeadline} is true, times older than startingDeadlineSeconds are ignored.
   */
  static MissedStarts find(
      CronJob cronJob,
      @Nullable Instant lastScheduleTime,
      Schedule schedule,
      Instant now,
      boolean withDeadline) {
    Instant earliest = lastScheduleTime == null ? cronJob.creationTimestamp() : lastScheduleTime;
    Long deadline = cronJob.spec().startingDeadlineSeconds();
    if (withDeadline && deadline != null) {
      Instant tooLate = after(now, -deadline);
      earliest = tooLate.isAfter(earliest) ? tooLate : earliest;
    }
    Instant first = schedule.next(earliest).orElse(Instant.MAX);
    if (now.isBefore(first)) {
      boolean never = first.equals(Instant.MAX);
      return new MissedStarts(null, false, never, never ? now : earliest);
    }
    Instant second = schedule.next(first).orElse(Instant.MAX);
    if (now.isBefore(second)) {
      return second.equals(Instant.MAX)
          ? new MissedStarts(null, false, true, now)
          : new MissedStarts(first, false, false, first);
    }
    // Years of scheduled times may have passed, so they are not enumerated. Their number is
    // estimated from the first interval, and the search starts one interval before the estimated
    // last time.
    long interval = Duration.between(first, second).toSeconds();
    long number = Duration.between(first, now).toSeconds() / interval + 1;
    Instant mostRecent = null;
    Instant next = schedule.next(first.plusSeconds((number - 2) * interval)).orElse(Instant.MAX);
    while (!next.isAfter(now)) {
      mostRecent = next;
      next = schedule.next(next).orElse(Instant.MAX);
    }
    Instant from = mostRecent == null ? now : mostRecent;
    return new MissedStarts(mostRecent, number > MAX_MISSED_STARTS, false, from);
  }

  /**
   * Returns the delay until the next scheduled time, or empty if there is none. As in Kubernetes'
   * {@code nextScheduleTimeDuration}, the starting deadline is ignored.
   */
  static Optional<Duration> untilNext(
      CronJob cronJob, @Nullable Instant lastScheduleTime, Schedule schedule, Instant now) {
    MissedStarts missed = find(cronJob, lastScheduleTime, schedule, now, false);
    return schedule
        .next(missed.searchFrom())
        .map(next -> Duration.between(now, next.plus(TIMER_MARGIN)))
        .map(wait -> wait.isNegative() ? Duration.ZERO : wait);
  }

  /**
   * Adds a positive or negative number of seconds to a time. The amount is capped at a thousand
   * years to avoid overflow.
   */
  static Instant after(Instant time, long seconds) {
    return time.plusSeconds(Math.max(-MAX_SECONDS, Math.min(MAX_SECONDS, seconds)));
  }
}
