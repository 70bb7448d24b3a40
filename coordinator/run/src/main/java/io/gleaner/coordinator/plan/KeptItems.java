package io.gleaner.coordinator.plan;

import java.util.BitSet;
import java.util.OptionalLong;

/**
 * The items of a Job's list whose results come from earlier versions of that list.
 *
 * @param indexes their indexes in the log of results
 * @param listLength present if the ledger gets the whole list, as after a refresh, and empty if it
 *     lacks the kept items, as after an update
 */
public record KeptItems(BitSet indexes, ItemNumbering numbering, OptionalLong listLength) {
  /** Returns the value for a Job that has no predecessor. */
  public static KeptItems none() {
    return new KeptItems(new BitSet(), ItemNumbering.SAME, OptionalLong.empty());
  }

  /** Returns whether an item was kept. Its index is negative if the ledger lacks it. */
  public boolean contains(long ledgerIndex) {
    return indexes.get(numbering.toLog(ledgerIndex));
  }
}
