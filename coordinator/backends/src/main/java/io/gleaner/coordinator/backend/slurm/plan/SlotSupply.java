package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.ledger.JobSnapshot;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Hands out the slots of a run. Allocations never share a slot number, so the run never has more
 * items at once than its parallelism allows.
 *
 * @param parallelism the value of {@code -p}
 * @param workerSlots the slots of each worker if {@code -p} counts workers, or {@link #ANY_SIZE}
 * @param attemptsPerItem how many workers may run one item at once
 */
public record SlotSupply(int parallelism, int workerSlots, int attemptsPerItem) {
  /** The {@link #workerSlots} of a run whose {@code -p} counts items. */
  public static final int ANY_SIZE = 0;

  public SlotSupply withParallelism(int other) {
    return new SlotSupply(other, workerSlots, attemptsPerItem);
  }

  /** Returns how many items may run at once. */
  public int slots() {
    return parallelism * leastSlots();
  }

  /** Returns the fewest slots that a worker can have. */
  int leastSlots() {
    return Math.max(1, workerSlots);
  }

  /** Returns how many of a range's slots the parallelism still allows. */
  public int allowedOf(SlotRange range) {
    return Math.max(0, Math.min(range.size(), slots() - range.first() + 1));
  }

  /** Returns how many more slots the Job could use. It is negative if there are too many. */
  public long shortage(JobSnapshot job, List<AllocationView> allocations) {
    long unfinished = job.filled() - job.done() - job.failed();
    return unfinished * attemptsPerItem
        - leasedElsewhere(job, allocations)
        - allocations.stream().mapToLong(it -> it.usableSlots() + it.lastItems()).sum();
  }

  /** Counts the items of workers without an allocation, such as those on a node that has failed. */
  private static long leasedElsewhere(JobSnapshot job, List<AllocationView> allocations) {
    Set<String> own = allocations.stream().map(AllocationView::worker).collect(Collectors.toSet());
    return job.workers().stream()
        .filter(it -> !own.contains(it.info().id()))
        .mapToLong(it -> job.isSilent(it) ? it.heldItems() : it.info().running())
        .sum();
  }

  /**
   * Returns the first slots that no allocation holds, if there are any.
   *
   * @param useful the most slots to return, unless {@code -p} counts workers
   */
  Optional<SlotRange> freeRange(List<AllocationView> allocations, long useful) {
    BitSet taken = new BitSet();
    taken.set(slots() + 1);
    allocations.forEach(
        it -> taken.set(it.range().first(), it.range().first() + it.range().size()));
    int first = taken.nextClearBit(1);
    if (first > slots()) {
      return Optional.empty();
    }
    int size =
        workerSlots == ANY_SIZE
            ? (int) Math.min(useful, taken.nextSetBit(first) - first)
            : workerSlots;
    return Optional.of(new SlotRange(allocations.size(), first, size));
  }

  /** Returns a phrase such as "8 items at once" or "2 workers". */
  public String describe() {
    return (workerSlots == ANY_SIZE ? "%s item%s at once" : "%s worker%s")
        .formatted(parallelism, parallelism == 1 ? "" : "s");
  }
}
