package io.gleaner.coordinator.store;

import java.util.BitSet;

/**
 * The results that release 0.1.0-SNAPSHOT (2026-11-28) had delivered before a Job was upgraded.
 * That release kept no copy of what it had printed or written, so the Job's {@link ResultLog} may
 * lack them.
 *
 * @param count how many results it had taken from the ledger
 * @param printed the indexes of the items whose output it had printed
 * @param printedDone those among them that were done, and so can have no later result
 */
public record DeliveredResults(long count, BitSet printed, BitSet printedDone) {
  /** The start time of a result that was taken over from a file of that release. */
  public static final long UNKNOWN_START = 0;
}
