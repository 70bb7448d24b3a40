package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which workers a run on Slurm adds and gives up. Only the pool's thread uses it. */
public interface AllocationPlanner {
  /** How long an allocation may at first keep out items that have no other. */
  Duration FIRST_TURN = Duration.ofMinutes(2);

  /**
   * The state of a run at one tick.
   *
   * @param backlog the latest snapshot, which is empty if the Job has no backlog
   * @param allocations those that have not ended, the oldest first
   */
  record Situation(
      JobSnapshot job,
      Backlog backlog,
      SlotSupply demand,
      List<AllocationView> allocations,
      Instant now) {
    /** Returns how many slot numbers no allocation holds. */
    int freeSlots() {
      return demand.slots()
          - allocations.stream().mapToInt(it -> demand.allowedOf(it.range())).sum();
    }

    /** Returns the allocations that take items or will do so. */
    Stream<AllocationView> staying() {
      return allocations.stream().filter(it -> it.usableSlots() > 0);
    }

    /** Returns true if an allocation is going to free its slot numbers. */
    boolean isAnyLeaving() {
      return staying().count() < allocations.size();
    }
  }

  /** Takes note of the run's state. It is called first in every tick. */
  void observe(Situation run);

  /** Returns an allocation that should end as soon as it runs no item. */
  Optional<AllocationView> surplus(Situation run);

  /** Returns the worker to add, if one is needed and possible. */
  Optional<WorkerPlan> next(Situation run);

  /** Returns true if the plan may improve once more of the input has been read. */
  default boolean isPremature(WorkerPlan plan, Situation run) {
    return false;
  }

  /** Notes that Slurm has accepted the latest plan. */
  default void accepted() {}

  /** Returns true if Slurm has rejected a worker for its size, which later plans then avoid. */
  default boolean adaptToRejection(WorkerPlan plan, String message, Instant now) {
    return false;
  }

  /** Returns true if a pending allocation should give way, because later plans avoid its size. */
  default boolean adaptToPending(AllocationView allocation, SlurmJob job, Instant now) {
    return false;
  }

  /** Returns the capacities of the largest possible workers, if items differ in their needs. */
  default Optional<List<Size>> largestWorkers() {
    return Optional.empty();
  }

  /** Returns the workers that can be added for items that have run out of memory. */
  default Optional<Backlog.Growth> growth() {
    return Optional.empty();
  }
}
