package io.gleaner.coordinator.backend.sharing;

import java.time.Duration;

/**
 * How a platform shares its workers.
 *
 * @param turn how long a worker may keep out a group that has none
 * @param maxPending how many workers may be pending at once
 * @param maxStarts how many workers one plan may add
 * @param queued whether a new worker may wait long for its start. It then asks for its group's
 *     whole share, and is not replaced merely to even out the shares.
 */
public record SharingRules(Duration turn, int maxPending, int maxStarts, boolean queued) {
  /** Returns the rules for a batch system, whose answer to each request may change the next one. */
  public static SharingRules forBatchQueue(Duration firstTurn, int maxPending) {
    return new SharingRules(firstTurn, maxPending, /* maxStarts= */ 1, /* queued= */ true);
  }

  /** Returns the rules for workers that usually start at once, and hold one place each. */
  public static SharingRules forPods(Duration turn, int maxStarts) {
    return new SharingRules(turn, Integer.MAX_VALUE, maxStarts, /* queued= */ false);
  }

  SharingRules withDoubledTurn() {
    return new SharingRules(turn.multipliedBy(2), maxPending, maxStarts, queued);
  }
}
