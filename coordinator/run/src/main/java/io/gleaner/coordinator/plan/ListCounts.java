package io.gleaner.coordinator.plan;

import io.gleaner.ledger.JobSnapshot;
import java.util.OptionalLong;

/**
 * The counts of a Job's whole list, as people see them. The ledger's own counts lack the earlier
 * items after an update, and lack the total while a refreshed list is being published.
 *
 * @param total the number of items, once it is known
 * @param filled the number of items that are known so far
 * @param kept how many of the done items have their results from earlier versions of the list
 */
public record ListCounts(OptionalLong total, long filled, long done, long waiting, long kept) {
  /** Returns the ledger's own counts, with the total as the caller knows it. */
  public static ListCounts ofLedger(JobSnapshot job, OptionalLong total) {
    return new ListCounts(total, job.filled(), job.done(), job.waiting(), 0);
  }

  /**
   * Adds the kept items to the ledger's counts.
   *
   * @param expected the number of items that the ledger will get, if that is known before the Job
   *     is sealed
   */
  public static ListCounts of(JobSnapshot job, OptionalLong expected, KeptItems earlier) {
    long listed = earlier.listLength().orElse(-1);
    long total = job.total() >= 0 ? job.total() : expected.orElse(listed);
    // Only the state folder knows what a refresh, or an update before 0.5.0, has kept.
    long kept = Math.max(earlier.indexes().cardinality(), job.spec().keptItems());
    long outside = earlier.listLength().isPresent() ? 0 : kept;
    // A refreshed Job exists for a moment before the ledger is told which items are done.
    long done = Math.max(kept, outside + job.done());
    long filled = Math.max(listed, outside + job.filled());
    return new ListCounts(
        total < 0 ? OptionalLong.empty() : OptionalLong.of(outside + total),
        filled,
        done,
        Math.max(0, filled - done - job.failed() - job.running()),
        kept);
  }
}
