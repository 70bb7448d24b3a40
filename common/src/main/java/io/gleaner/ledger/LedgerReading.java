package io.gleaner.ledger;

import io.gleaner.item.WorkItem;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads a Job's ledger without changing it, for reports and for the collector. Calls block; they
 * throw a {@link io.gleaner.failure.GleanerException} as {@link Ledger#send} fails.
 */
public interface LedgerReading {
  /** The Job in figures; empty when there is none. */
  Optional<JobSummary> summary();

  /**
   * Results that wait, in the order of finishing and from a number on: so many bytes, but at least
   * one. They are only shown, and only discarded, behind a barrier passed after this call.
   */
  ResultPage results(long from, long maxBytes);

  /** What workers hold now, in no order; nothing if that is more than {@code most}. */
  List<ItemInHand> inHand(int most);

  /** Dead letters by index, from {@code from} on, at most {@code max}; fewer of large ones. */
  List<NumberedDeadLetter> deadLetters(long from, int max);

  /** Former dead letters that must be published again; of large ones only the first. */
  List<WorkItem> toRepublish();

  /** The indexes of all of them, ascending. */
  List<Long> indexesToRepublish();

  /** The first found items in a range that are not done: nobody but the ledger has their bodies. */
  List<WorkItem> found(long from, long to);

  /** Which items are done, dead, or on their way back from there: no filler need publish them. */
  BitSet settled();

  /** A dead letter and its item's index. */
  record NumberedDeadLetter(long index, DeadLetter letter) {}

  /**
   * What a worker holds, for reports.
   *
   * @param index the item's, or that of a {@link io.gleaner.item.Chunk}
   * @param grantedAt since when, on the ledger's clock in milliseconds
   * @param backup whether it is a second attempt, beside one that still runs
   */
  record ItemInHand(long index, String worker, int attempt, long grantedAt, boolean backup) {}
}
