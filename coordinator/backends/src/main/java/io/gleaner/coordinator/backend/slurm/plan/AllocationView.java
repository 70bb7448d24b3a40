package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.item.Size;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** What an {@link AllocationPlanner} may know about a worker that Slurm has accepted. */
public interface AllocationView {
  /** Returns the worker's id. */
  String worker();

  /** Returns what was asked of Slurm. */
  WorkerPlan plan();

  /** Returns when the allocation was submitted or adopted. */
  Instant submittedAt();

  /** Returns when the ledger first listed the worker, if it has. */
  Optional<Instant> registeredAt();

  /** Returns the name of the node, once the allocation has started. */
  String node();

  /** Returns true until the script or the worker has been seen to start. */
  boolean isPending();

  /** Returns true if Slurm's reason shows that waiting will not let the allocation start. */
  boolean canNeverStart();

  /** Returns how many items the worker can run at once from now on. */
  int usableSlots();

  /** Returns how many items the worker is running. */
  int runningItems();

  /** Returns the slot numbers that the allocation holds. */
  default SlotRange range() {
    return plan().range();
  }

  /** Returns how many items the worker is finishing without taking new ones in their place. */
  default int lastItems() {
    return usableSlots() == 0 ? runningItems() : 0;
  }

  /** Returns how many of the usable slots have no item. */
  default int idleSlots() {
    return Math.max(0, usableSlots() - runningItems());
  }

  /** Returns true if the worker is running at least one item. */
  default boolean runsItems() {
    return runningItems() > 0;
  }

  /** Returns true if the ledger first listed the worker at least this long ago. */
  default boolean hasWorkedFor(Duration time, Instant now) {
    return registeredAt().filter(since -> !now.isBefore(since.plus(time))).isPresent();
  }

  /** Returns the least size of the items, for a worker with a {@code Shape}. */
  default Size least() {
    return plan().requireShape().least();
  }

  /** Returns true if a worker with a {@code Shape} is large enough for an item. */
  default boolean canHold(Size item) {
    return item.fitsIn(plan().requireShape().capacity());
  }
}
