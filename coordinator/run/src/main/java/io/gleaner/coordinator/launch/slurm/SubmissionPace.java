package io.gleaner.coordinator.launch.slurm;

import io.gleaner.coordinator.launch.slurm.Scheduler.Submission;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Holds submissions back after Slurm has refused one, and after a worker has failed. */
final class SubmissionPace {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(2);
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(10);
  private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(10);

  /** After this many refusals for a user who has no job, the limit cannot be a passing one. */
  private static final int MAX_REFUSALS_WITHOUT_JOBS = 3;

  private final int backoffLimit;
  private final Consumer<String> notices;
  private Instant retryAt = Instant.MIN;
  private Instant backoffUntil = Instant.MIN;
  private int refusals;
  private int refusalsWithoutJobs;
  private int failures;
  private int recentFailures;
  private boolean toldOfLimit;

  SubmissionPace(int backoffLimit, Consumer<String> notices) {
    this.backoffLimit = backoffLimit;
    this.notices = notices;
  }

  boolean allows(Instant now) {
    return failures <= backoffLimit && !now.isBefore(retryAt) && !now.isBefore(backoffUntil);
  }

  /** Returns why the Job must fail, once too many workers have. */
  Optional<String> failure() {
    return failures > backoffLimit ? Optional.of("BackoffLimitExceeded") : Optional.empty();
  }

  void accepted() {
    refusals = 0;
    refusalsWithoutJobs = 0;
  }

  /**
   * Delays the next submission, or throws a configuration error if waiting cannot help.
   *
   * @param hasJobs whether the user may have jobs that count towards a limit
   */
  void refused(Submission answer, boolean hasJobs, Instant now) {
    if (answer instanceof Submission.Rejected rejected) {
      throw rejection(rejected.message());
    }
    if (answer instanceof Submission.OverLimit limit) {
      refusalsWithoutJobs = hasJobs || !limit.personal() ? 0 : refusalsWithoutJobs + 1;
      if (refusalsWithoutJobs == MAX_REFUSALS_WITHOUT_JOBS) {
        throw rejection(limit.message());
      }
      if (!toldOfLimit) {
        toldOfLimit = true;
        notices.accept(
            "Slurm's limit on submitted jobs is reached. More allocations follow as jobs end.");
      }
    } else if (answer instanceof Submission.Failed failed) {
      if (refusals == 0) {
        notices.accept(
            "an allocation could not be submitted, and will be tried again: " + failed.message());
      }
    } else {
      return;
    }
    retryAt = now.plus(doubled(FIRST_RETRY, refusals++, LONGEST_RETRY));
  }

  private static GleanerException rejection(String message) {
    return GleanerException.configuration("Slurm rejected the allocation: " + message);
  }

  /** Notes that an allocation has ended, which may have made room below a limit. */
  void allocationEnded(Instant now) {
    if (refusals > 0) {
      refusals = 1;
      retryAt = now.plus(FIRST_RETRY);
    }
  }

  void workerEndedWell() {
    recentFailures = 0;
  }

  /** Counts a worker towards the back-off limit, without delaying its replacement. */
  void countFailure() {
    failures++;
  }

  void workerFailed(Instant now) {
    countFailure();
    Duration delay = doubled(FIRST_BACKOFF, recentFailures++, LONGEST_BACKOFF);
    backoffUntil = now.plus(delay);
    if (failures <= backoffLimit) {
      notices.accept(
          "waiting %s s before starting another worker (failed workers: %s, back-off limit: %s)."
              .formatted(delay.toSeconds(), failures, backoffLimit));
    }
  }

  private static Duration doubled(Duration first, int times, Duration longest) {
    Duration delay = first.multipliedBy(1L << Math.min(times, 10));
    return delay.compareTo(longest) < 0 ? delay : longest;
  }
}
