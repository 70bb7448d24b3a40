package io.gleaner.coordinator.backend.sharing;

import io.gleaner.item.Size;
import java.time.Instant;

/**
 * What the {@link SharePlanner} needs to know about an allocation or a pod.
 *
 * @param least the lower bound of its group
 * @param capacity what its items may reserve together
 * @param places how much of the run's limit it holds
 * @param openSlots how many more items it is expected to take now, or as soon as it has started
 * @param since when it reached its stage
 */
public record SharedWorker(
    String id,
    Size least,
    Size capacity,
    int places,
    long openSlots,
    Stage stage,
    Instant since,
    Use use) {
  /** How far a worker has come. */
  public enum Stage {
    PENDING,
    /** The worker has been pending for so long that no item should count on it. */
    STUCK,
    WORKING,
    /** The worker finishes its items and then exits. */
    LEAVING
  }

  /** What a worker is worth to the items that wait. */
  public enum Use {
    NEEDED,
    /** The worker was sized for far fewer items than its group has now. */
    OUTGROWN,
    /** The worker can take none of the items. */
    NONE
  }

  boolean isPending() {
    return stage == Stage.PENDING || stage == Stage.STUCK;
  }

  /** Returns true if every item of the group can count on this worker. */
  boolean serves(GroupRequest group) {
    return belongsTo(group.least()) && group.largest().fitsIn(capacity);
  }

  boolean belongsTo(Size group) {
    return least.equals(group) && (stage == Stage.PENDING || stage == Stage.WORKING);
  }
}
