package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.Notices;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Keeps new allocations small enough for the site's limits, by halving those that exceed one.
 * Slurm's answers decide, because users often may not read the limits themselves.
 *
 * <p>A limit on one job lowers the cap for the rest of the run. A limit that is shared with other
 * jobs may be used up only for now, so the cap then grows again with the slots that run at once.
 */
public final class SizeCap {
  /** How long a size that has worked may be held back. Slurm is slow to update its reasons. */
  public static final Duration PATIENCE = Duration.ofMinutes(3);

  private final BiPredicate<SizeLimit, WorkerPlan> halvingEases;
  private final Notices notices;

  /** For each worker, since when a limit has held it back that a smaller one might fit within. */
  private final Map<String, Instant> tooLargeSince = new HashMap<>();

  private int permanent = Integer.MAX_VALUE;
  private int provisional = Integer.MAX_VALUE;
  private int runningSlots;
  private int largestStarted;

  SizeCap(BiPredicate<SizeLimit, WorkerPlan> halvingEases, Notices notices) {
    this.halvingEases = halvingEases;
    this.notices = notices;
  }

  /** Returns the most slots that the next allocation may have. */
  int slots() {
    return Math.min(permanent, provisional);
  }

  /** Takes note of the allocations that Slurm lets run at once. */
  void observe(List<AllocationView> allocations) {
    tooLargeSince.keySet().retainAll(allocations.stream().map(AllocationView::worker).toList());
    runningSlots = 0;
    for (AllocationView each : allocations) {
      if (!each.isPending()) {
        runningSlots += each.plan().items();
        largestStarted = Math.max(largestStarted, each.plan().items());
      }
    }
    provisional = Math.max(provisional, runningSlots);
  }

  /** Lowers the cap and returns true if Slurm has rejected a submission because of its size. */
  boolean lowerAfterRejection(WorkerPlan plan, String message) {
    int slots = plan.items();
    SizeLimit limit = SizeLimit.namedIn(message).orElse(null);
    // Nodes do not shrink. If this size has run before, they are out of service.
    boolean outage = limit == SizeLimit.NODE && slots <= largestStarted;
    if (limit == null || outage || !halvingEases.test(limit, plan)) {
      return false;
    }
    lower(slots, limit.clauseIn(message), /* forGood= */ true);
    return true;
  }

  /** Lowers the cap and returns true if a pending allocation should give way to smaller ones. */
  boolean lowerForPending(AllocationView allocation, SlurmJob job, Instant now) {
    int slots = allocation.plan().items();
    boolean eased =
        job.isPending()
            && SizeLimit.namedIn(job.reason())
                .filter(limit -> halvingEases.test(limit, allocation.plan()))
                .isPresent();
    if (eased && allocation.canNeverStart()) {
      lower(slots, job.reason(), /* forGood= */ true);
      return true;
    }
    // An allocation that is no larger than what runs now can start once that has ended.
    Instant since = tooLargeSince.get(allocation.worker());
    if (!eased || slots <= runningSlots) {
      tooLargeSince.remove(allocation.worker());
    } else if (since == null) {
      tooLargeSince.put(allocation.worker(), now);
    } else if (slots > largestStarted || !now.isBefore(since.plus(PATIENCE))) {
      lower(slots, job.reason(), /* forGood= */ false);
      return true;
    }
    return false;
  }

  private void lower(int slots, String reason, boolean forGood) {
    int half = slots / 2;
    if (half < slots()) {
      notices.say(
          "Slurm does not admit an allocation that runs %s items at once (%s). The next ones run at most %s."
              .formatted(slots, reason, half));
    }
    provisional = Math.min(provisional, half);
    if (forGood) {
      permanent = Math.min(permanent, half);
    }
  }
}
