package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.SlotRange;
import io.gleaner.ledger.JobSummary;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Decides which allocations a run needs. Allocations never share a slot number, so the run never
 * has more items at once than its parallelism allows.
 *
 * @param parallelism the value of {@code -p}
 * @param workerSlots the slots of each worker if {@code -p} counts workers, or {@link #ANY_SIZE}
 * @param attemptsPerItem how many workers may run one item at once
 */
record Demand(int parallelism, int workerSlots, int attemptsPerItem) {
  /** The {@link #workerSlots} of a run whose {@code -p} counts items. */
  static final int ANY_SIZE = 0;

  Demand withParallelism(int other) {
    return new Demand(other, workerSlots, attemptsPerItem);
  }

  /** Returns how many items may run at once. */
  int slots() {
    return parallelism * Math.max(1, workerSlots);
  }

  /** Returns how many of a range's slots the parallelism still allows. */
  int allowedOf(SlotRange range) {
    return Math.max(0, Math.min(range.size(), slots() - range.first() + 1));
  }

  /** Returns how many more slots the Job could use. It is negative if there are too many. */
  long shortage(JobSummary job, List<Allocation> allocations) {
    long unfinished = job.filled() - job.done() - job.failed();
    return unfinished * attemptsPerItem
        - allocations.stream().mapToLong(it -> it.usableSlots() + it.lastItems()).sum();
  }

  /**
   * Returns the slots of the allocation to add, if one is needed and possible.
   *
   * @param room the most slots that it can have
   * @param thrifty whether it should have no more slots than there are items left
   */
  Optional<SlotRange> next(
      JobSummary job, List<Allocation> allocations, int room, boolean thrifty) {
    long shortage = shortage(job, allocations);
    BitSet taken = new BitSet();
    taken.set(slots() + 1);
    allocations.forEach(it -> taken.set(it.range.first(), it.range.first() + it.range.size()));
    int first = taken.nextClearBit(1);
    if (shortage <= 0 || first > slots() || room < Math.max(1, workerSlots)) {
      return Optional.empty();
    }
    // Until the input has ended, more items may be on their way.
    long useful = thrifty && job.total() >= 0 ? Math.min(room, shortage) : room;
    int size =
        workerSlots == ANY_SIZE
            ? (int) Math.min(useful, taken.nextSetBit(first) - first)
            : workerSlots;
    return Optional.of(new SlotRange(allocations.size(), first, size));
  }

  /** Returns a pending allocation that the Job no longer needs, preferring the newest. */
  Optional<Allocation> surplus(JobSummary job, List<Allocation> allocations) {
    long spare = job.total() >= 0 ? -shortage(job, allocations) : 0;
    return allocations.stream()
        .filter(it -> it.isPending() && it.stopAt == null && it.usableSlots() <= spare)
        .reduce((older, newer) -> newer);
  }

  /** Returns a phrase such as "8 items at once" or "2 workers". */
  String describe() {
    return (workerSlots == ANY_SIZE ? "%s item%s at once" : "%s worker%s")
        .formatted(parallelism, parallelism == 1 ? "" : "s");
  }
}
