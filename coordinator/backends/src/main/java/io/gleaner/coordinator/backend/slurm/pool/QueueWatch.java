package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.plan.SizeCap;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides when to ask Slurm about its jobs, and judges why allocations are pending. */
final class QueueWatch {
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(3);
  private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(30);

  private final Notices notices;
  private final Set<String> toldReasons = new HashSet<>();
  private Instant askedAt = Instant.MIN;
  private boolean failing;

  /**
   * The time when the user was first seen to have no running Slurm job, or null if one may be
   * running.
   */
  private @Nullable Instant userIdleSince;

  QueueWatch(Notices notices) {
    this.notices = notices;
  }

  /**
   * Returns true if it is time to ask. The interval is short after something has happened that only
   * Slurm can explain, and doubles from then on.
   */
  boolean isDue(List<SlurmAllocation> allocations, LostWorkers lost, Instant now) {
    return (!lost.traces().isEmpty() && hasPassed(askedAt, LONGEST_INTERVAL, now))
        || allocations.stream().anyMatch(allocation -> isDue(allocation, now));
  }

  private boolean isDue(SlurmAllocation allocation, Instant now) {
    return (hasPassed(askedAt, LONGEST_INTERVAL, now)
            && hasPassed(allocation.submittedAt, LONGEST_INTERVAL, now))
        || Stream.of(allocation.uncertainSince, allocation.silentSince)
            .anyMatch(since -> since != null && isDueAfter(since, now));
  }

  private boolean isDueAfter(Instant event, Instant now) {
    return askedAt.isBefore(event)
        ? hasPassed(event, SHORTEST_INTERVAL, now)
        : hasPassed(askedAt, Duration.between(event, askedAt), now);
  }

  /** Returns false while the last question is too recent for another, whatever has happened. */
  boolean mayAsk(Instant now) {
    return hasPassed(askedAt, failing ? LONGEST_INTERVAL : SHORTEST_INTERVAL, now);
  }

  private static boolean hasPassed(Instant start, Duration time, Instant now) {
    return !now.isBefore(start.plus(time));
  }

  void asked(Instant now) {
    askedAt = now;
  }

  /** Takes note of Slurm's list of the user's jobs. */
  void answered(List<SlurmJob> jobs, Instant now) {
    failing = false;
    if (!jobs.stream().allMatch(job -> job.isPending() || job.hasEnded())) {
      userIdleSince = null;
    } else if (userIdleSince == null) {
      userIdleSince = now;
    }
  }

  void failed(GleanerException error) {
    if (!failing) {
      notices.say("%s. The workers go on, and Slurm is asked again.".formatted(error.getMessage()));
    }
    failing = true;
  }

  /**
   * Takes note of what Slurm says about an allocation that has not ended. It can never start if
   * Slurm says so twice, or if it keeps exceeding the user's own limit all by itself.
   */
  void update(SlurmAllocation allocation, SlurmJob job, Instant now) {
    boolean repeated = allocation.listed != null && allocation.listed.reason().equals(job.reason());
    if (job.isSuspended() && !allocation.wasSuspended) {
      // A cluster that slices time suspends a job again and again.
      allocation.wasSuspended = true;
      notices.say(
          "%s is suspended. When Slurm resumes it, it goes on with the items that no other allocation has taken over."
              .formatted(allocation.describe()));
    }
    allocation.listed = job;
    allocation.reasonSince = repeated ? allocation.reasonSince : now;
    boolean exceedsAlone =
        job.waitsForOwnJobs()
            && userIdleSince != null
            && hasPassed(userIdleSince, SizeCap.PATIENCE, now)
            && hasPassed(allocation.reasonSince, SizeCap.PATIENCE, now);
    allocation.canNeverStart = exceedsAlone || (repeated && job.canNeverStart());
    if (job.isPending() && !job.reason().equals("None") && toldReasons.add(job.reason())) {
      String sentence = "%s is pending: %s.".formatted(allocation.describe(), job.reason());
      if (Set.of("Priority", "Resources").contains(job.reason())) {
        notices.remark(sentence);
      } else {
        notices.say(sentence);
      }
    }
  }

  /** Returns a sentence that says why the run is stuck, if none of its allocations can start. */
  static Optional<String> deadlock(List<SlurmAllocation> allocations) {
    if (allocations.isEmpty()
        || !allocations.stream().allMatch(it -> it.canNeverStart && it.stopAt == null)) {
      return Optional.empty();
    }
    SlurmAllocation first = allocations.get(0);
    SlurmJob job = Objects.requireNonNull(first.listed);
    return Optional.of(
        "%s can never start in partition %s. Slurm's reason is: %s. Change the options for sbatch, or what an item needs."
            .formatted(first.describe(), job.partitions(), job.reason()));
  }

  /** Notes that no allocation is pending, so that the next wait is explained again. */
  void nonePending() {
    toldReasons.clear();
  }
}
