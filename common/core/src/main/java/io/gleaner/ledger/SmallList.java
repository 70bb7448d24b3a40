package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import java.util.List;

/**
 * The whole list of a submitted Job that is small enough to be kept in the ledger.
 *
 * @param fingerprint see {@link SubmittedInput#fingerprint}
 */
public record SmallList(List<Bytes> items, String fingerprint, ColumnRecord columns) {
  /** The largest number of items. */
  public static final int MAX_ITEMS = 1_000;

  /** The largest size of all items together. */
  public static final int MAX_BYTES = 256 << 10;

  /** Returns whether a list of this size is small. */
  public static boolean fits(long items, long bytes) {
    return items <= MAX_ITEMS && bytes <= MAX_BYTES;
  }
}
