package io.gleaner.ledger;

import io.gleaner.item.WorkItem;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads a Job's ledger without changing it, for reports and for the collector. The methods block,
 * and throw a {@link io.gleaner.failure.GleanerException} in the cases in which {@link Ledger#send}
 * fails.
 */
public interface LedgerReading extends FailureReading {
  /** Returns the Job's state and counters, or empty if the Job does not exist. */
  Optional<JobSnapshot> summary();

  /**
   * Returns the parameters of a submitted Job and the fingerprint of its list, or nothing if the
   * Job does not exist. Both are empty for another kind of Job.
   */
  Optional<SubmittedInput> submittedInput();

  /**
   * Returns uncollected results in the order in which they finished, starting at result number
   * {@code from}. The page holds up to {@code maxBytes}, but always has room for the first result.
   * The caller must pass a durability barrier after this call before it shows or discards them.
   */
  ResultPage results(long from, long maxBytes);

  /**
   * Returns the items and chunks that workers hold now, in no particular order. Returns an empty
   * list if there are more than {@code maxLeases} leases.
   */
  List<LeasedItem> leasedItems(int maxLeases);

  /** Returns, in ascending order, the indexes of the items that wait for this step. */
  List<Long> indexesAwaiting(PendingStep step);

  /**
   * Returns the first unfinished found items with an index from {@code from} up to, but not
   * including, {@code to}. Found items are not in the input, so only the ledger can supply their
   * bodies.
   */
  List<WorkItem> found(long from, long to);

  /**
   * Returns the indexes of the items that the filler need not publish: those that are done, are
   * dead letters, or are about to be republished by a retry.
   */
  BitSet settled();

  /** What has to happen next to an item that has failed, or was retried or cancelled. */
  enum PendingStep {
    /** The dead letter stays one until a user retries it. */
    RETRY,
    /** The retried dead letter has to be published. */
    REPUBLISH,
    /** The cancelled item has to become a dead letter. */
    CANCEL
  }

  /** A dead letter and its item's index. */
  record NumberedDeadLetter(long index, DeadLetter letter) {}

  /**
   * An item or chunk that a worker holds, as shown in reports.
   *
   * @param index the index of the item or of the {@link io.gleaner.item.Chunk}
   * @param grantedAt when it was granted, in milliseconds on the ledger's clock
   * @param backup true for a backup attempt, which runs while the first attempt is still running
   */
  record LeasedItem(long index, String worker, int attempt, long grantedAt, boolean backup) {}
}
