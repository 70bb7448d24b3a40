package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.SizeGroup;
import io.gleaner.item.Size;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A group of waiting items, and what the run has for them.
 *
 * @param allocations those of the group that take items and are large enough for all of these
 * @param shortage how many of the items have no slot in prospect; it may be negative
 */
record GroupDemand(SizeGroup group, List<Allocation> allocations, long shortage) {
  /** Within this time, a worker takes the items that it can run, and the backlog shows that. */
  static final Duration TIME_TO_TAKE = Duration.ofSeconds(5);

  /**
   * Compares a group with the run's allocations.
   *
   * @param passedOver whether one of its items has waited for {@link #TIME_TO_TAKE}
   */
  static GroupDemand of(SizeGroup group, boolean passedOver, Planner.Situation run) {
    Size largest = group.largest();
    List<Allocation> own =
        run.staying()
            .filter(it -> it.least().equals(group.least()) && it.canHold(largest))
            .toList();
    long open = own.stream().mapToLong(it -> openSlots(it, passedOver, run.now())).sum();
    return new GroupDemand(group, own, group.count() - open);
  }

  private static int openSlots(Allocation allocation, boolean passedOver, Instant now) {
    if (!allocation.hasWorkedFor(TIME_TO_TAKE, now) || !allocation.runsItems()) {
      return Math.min(allocation.usableSlots(), allocation.plan.items());
    }
    // A busy worker that passes over an item lacks the room or the time for it.
    return passedOver ? 0 : allocation.idleSlots();
  }

  Size least() {
    return group.least();
  }

  int slots() {
    return allocations.stream().mapToInt(Allocation::usableSlots).sum();
  }

  Stream<Allocation> pending() {
    return allocations.stream().filter(Allocation::isPending);
  }

  /** Returns true if the allocation is the group's, and can hold one of the items. */
  boolean hasUseFor(Allocation allocation) {
    return allocation.least().equals(least())
        && group.samples().stream().anyMatch(it -> allocation.canHold(it.size()));
  }

  /** Returns true if the allocation is of use, and the other pending ones are too few. */
  boolean needs(Allocation allocation) {
    return hasUseFor(allocation)
        && pending().filter(it -> !it.equals(allocation)).mapToLong(it -> it.plan.items()).sum()
            < group.count();
  }
}
