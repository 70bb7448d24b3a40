package io.gleaner.coordinator.plan;

import java.util.BitSet;
import java.util.OptionalLong;

/**
 * The items of a Job's list whose results come from earlier versions of that list.
 *
 * @param indexes their indexes in the log of results
 * @param offset what is added to an index of the ledger to get the index in the log
 * @param listLength present if the ledger gets the whole list, as after a refresh, and empty if it
 *     lacks the kept items, as after an update
 */
public record KeptItems(BitSet indexes, long offset, OptionalLong listLength) {
  /** Returns the value for a Job that has no predecessor. */
  public static KeptItems none() {
    return new KeptItems(new BitSet(), 0, OptionalLong.empty());
  }

  /** Returns whether an item was kept. Its index is negative if the ledger lacks it. */
  public boolean contains(long ledgerIndex) {
    return indexes.get(Math.toIntExact(offset + ledgerIndex));
  }
}
