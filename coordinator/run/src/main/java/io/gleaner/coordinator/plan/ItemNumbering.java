package io.gleaner.coordinator.plan;

import io.gleaner.ledger.ItemResult;
import java.util.BitSet;

/**
 * Translates between an item's index in the ledger and its index in the log of results. They differ
 * after {@code --update}: the ledger then has only the items that must run, and counts them from 0,
 * while the log continues behind the items of the earlier lists.
 *
 * @param earlierItems how many indexes of the log belong to earlier lists
 */
public record ItemNumbering(long earlierItems) {
  /** The numbering of a Job whose ledger has the whole list. */
  public static final ItemNumbering SAME = new ItemNumbering(0);

  /** Returns the index in the log for an index of the ledger. */
  public int toLog(long ledgerIndex) {
    return Math.toIntExact(earlierItems + ledgerIndex);
  }

  /** Returns a new set with the indexes in the log for these indexes of the ledger. */
  public BitSet toLog(BitSet ledgerIndexes) {
    BitSet inLog = new BitSet();
    for (int from = ledgerIndexes.nextSetBit(0); from >= 0; ) {
      int to = ledgerIndexes.nextClearBit(from);
      inLog.set(toLog(from), toLog(to));
      from = ledgerIndexes.nextSetBit(to);
    }
    return inLog;
  }

  /** Returns the index in the ledger, which is negative for an item of an earlier list. */
  public long toLedger(long logIndex) {
    return logIndex - earlierItems;
  }

  /** Returns a result of the log with the index that {@link #toLedger(long)} gives. */
  public ItemResult toLedger(ItemResult logged) {
    return logged.moved(0, -earlierItems);
  }

  /** Returns whether the ledger has the item with this index of the log. */
  public boolean isInLedger(long logIndex) {
    return logIndex >= earlierItems;
  }
}
