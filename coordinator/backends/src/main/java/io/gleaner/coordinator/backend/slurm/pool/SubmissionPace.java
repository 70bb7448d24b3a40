package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler.Submission;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds submissions back after Slurm has refused one, after a worker has failed, and briefly while
 * the number of items is not known.
 */
final class SubmissionPace {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(2);
  private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(10);
  private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(10);

  /** How long a run waits for the end of its input, so as to ask for no more than it needs. */
  private static final Duration INPUT_PATIENCE = Duration.ofSeconds(5);

  /** After this many refusals for a user who has no job, the limit cannot be a passing one. */
  private static final int MAX_REFUSALS_WITHOUT_JOBS = 3;

  /** How often a run that has lost all its allocations tries again, which takes about a minute. */
  private static final int MAX_REFUSALS_IN_MID_RUN = 5;

  private final int backoffLimit;
  private final Notices notices;
  private Instant retryAt = Instant.MIN;
  private Instant backoffUntil = Instant.MIN;
  private int refusals;

  /**
   * The number of consecutive refusals that waiting for another job to end would not have
   * prevented.
   */
  private int hopelessRefusals;

  private int failures;
  private int recentFailures;
  private int recentHolds;
  private boolean anyAccepted;
  private boolean toldOfLimit;
  private String toldRejection = "";
  private @Nullable Instant inputAwaitedUntil;

  SubmissionPace(int backoffLimit, Notices notices) {
    this.backoffLimit = backoffLimit;
    this.notices = notices;
  }

  boolean allows(Instant now) {
    return failures <= backoffLimit && !now.isBefore(retryAt) && !now.isBefore(backoffUntil);
  }

  /** Returns true for a short time after the first call, within which most lists are read. */
  boolean awaitsInput(Instant now) {
    inputAwaitedUntil = Objects.requireNonNullElse(inputAwaitedUntil, now.plus(INPUT_PATIENCE));
    return now.isBefore(inputAwaitedUntil);
  }

  /** Returns why the Job must fail, once too many workers have. */
  Optional<String> failure() {
    return failures > backoffLimit ? Optional.of("BackoffLimitExceeded") : Optional.empty();
  }

  void accepted() {
    refusals = 0;
    hopelessRefusals = 0;
    anyAccepted = true;
    toldRejection = "";
  }

  /**
   * Delays the next submission, or throws if waiting does not help. The error is one of
   * configuration if Slurm has accepted nothing yet, and otherwise leaves the Job to be resumed.
   *
   * @param hasAllocations whether the run has allocations, which a refusal never ends
   * @param userHasJobs whether the user may have other jobs that count towards a limit
   */
  void refused(Submission answer, boolean hasAllocations, boolean userHasJobs, Instant now) {
    switch (answer) {
      case Submission.Rejected rejected -> {
        count(!hasAllocations, /* allowedAtStart= */ 1, rejected.message());
        if (!rejected.message().equals(toldRejection)) {
          toldRejection = rejected.message();
          notices.say(
              "Slurm rejected a further allocation, which will be tried again: " + toldRejection);
        }
      }
      case Submission.OverLimit limit -> {
        boolean hopeless = limit.personal() && !hasAllocations && !userHasJobs;
        count(hopeless, MAX_REFUSALS_WITHOUT_JOBS, limit.message());
        if (!toldOfLimit) {
          toldOfLimit = true;
          notices.remark(
              "Slurm's limit on submitted jobs is reached. More allocations follow as jobs end.");
        }
      }
      case Submission.Failed failed -> {
        if (refusals == 0) {
          notices.say(
              "an allocation could not be submitted, and will be tried again: " + failed.message());
        }
      }
      default -> {
        return;
      }
    }
    retryAt = now.plus(new ExponentialBackoff(FIRST_RETRY, LONGEST_RETRY).after(++refusals));
  }

  private void count(boolean hopeless, int allowedAtStart, String message) {
    hopelessRefusals = hopeless ? hopelessRefusals + 1 : 0;
    GleanerException.refuseIf(
        !anyAccepted && hopelessRefusals >= allowedAtStart,
        "Slurm rejected the allocation: " + message);
    if (hopelessRefusals >= MAX_REFUSALS_IN_MID_RUN) {
      throw new NoWorkersLeftException(
          "No allocation is left, and Slurm rejects new ones: " + message);
    }
  }

  /** Notes that an allocation has ended, which may have made room below a limit. */
  void allocationEnded(Instant now) {
    if (refusals > 0) {
      refusals = 1;
      retryAt = now.plus(FIRST_RETRY);
    }
  }

  /** Delays the replacement of a held allocation, because the next may meet the same fault. */
  void allocationHeld(Instant now) {
    backoffUntil =
        now.plus(new ExponentialBackoff(FIRST_RETRY, LONGEST_BACKOFF).after(++recentHolds));
  }

  void allocationStarted() {
    recentHolds = 0;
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
    Duration delay = new ExponentialBackoff(FIRST_BACKOFF, LONGEST_BACKOFF).after(++recentFailures);
    backoffUntil = now.plus(delay);
    if (failures <= backoffLimit) {
      notices.say(
          "waiting %s s before starting another worker (failed workers: %s, back-off limit: %s)."
              .formatted(delay.toSeconds(), failures, backoffLimit));
    }
  }
}
