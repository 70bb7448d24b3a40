package io.gleaner.ledger;

import io.gleaner.item.WorkItem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reply from the ledger. Any request can be answered with {@link Restarted} or {@link Absent}, in
 * which case it had no effect.
 */
public sealed interface LedgerReply {
  /**
   * The Job is open. {@code created} is true if this request created it, and false if it already
   * existed.
   */
  record Opened(
      String uid,
      long generation,
      boolean created,
      long mark,
      String digest,
      long total,
      JobView view)
      implements LedgerReply {}

  /** A Job with this name already exists and has a different spec, which the reply carries. */
  record Taken(LedgerSpec spec) implements LedgerReply {}

  /** The caller is the leader, and must send this token with its leader-only requests. */
  record Leading(long token) implements LedgerReply {}

  /**
   * The request had no effect because the caller is not the leader. The current leader's term
   * expires after the wait unless it is renewed.
   */
  record NotLeader(String holder, long waitMillis) implements LedgerReply {}

  /** The request had no effect, because the state of the submitted Job does not allow it. */
  record Declined() implements LedgerReply {}

  /** The request was carried out. */
  record Accepted() implements LedgerReply {}

  /**
   * The Job was not sealed, because the requested total differs from {@code mark}, the number of
   * confirmed items. {@code total} is -1 unless the Job was already sealed with another total.
   */
  record SealRefused(long mark, long total) implements LedgerReply {}

  /** The worker is registered. */
  record Registered(String uid, LedgerSpec spec, JobView view) implements LedgerReply {}

  /**
   * The outcomes of the commits and claims, in the order of the request. The reply to a {@link
   * LedgerRequest.CommitChunk} has exactly one commit outcome.
   */
  record Exchanged(List<CommitOutcome> commits, List<ClaimOutcome> claims, JobView view)
      implements LedgerReply {}

  /**
   * The reply to a heartbeat. For each grant, in the order of the request, it says whether the
   * worker still holds the lease.
   *
   * @param cancelling the indexes of the held items that a user has cancelled, and of the held
   *     chunks that contain such an item
   * @param spec the Job's current settings
   */
  record Renewed(List<Boolean> held, List<Long> cancelling, JobView view, LedgerSpec spec)
      implements LedgerReply {}

  /**
   * The reply to {@link LedgerRequest.Cancel}: the state of each item, in the order of the request.
   */
  record Cancelling(List<ItemState> items, JobView view) implements LedgerReply {}

  /**
   * The reply to {@link LedgerRequest.TakeListed}. The worker must still claim the items.
   *
   * @param waitMillis the time until a further item is due, or -1 if none is unfinished
   */
  record Listed(List<WorkItem> items, long waitMillis) implements LedgerReply {}

  /** The reply to {@link LedgerRequest.TakeOffers}. The worker must still claim the items. */
  record Offers(List<WorkItem> items) implements LedgerReply {}

  /**
   * The reply to {@link LedgerRequest.TakeItems}. The worker must still claim the items.
   *
   * @param over the delivered items that will not run, so that a claim settles their deliveries
   * @param unknown the delivered items that the worker must add to the backlog
   * @param workers how many workers are registered
   */
  record Assigned(List<Item> items, List<Long> over, List<Long> unknown, int workers)
      implements LedgerReply {
    /** An item and the room to keep for it. */
    public record Item(WorkItem work, Backlog.Reservation reservation) {}
  }

  /** The reply to {@link LedgerRequest.ReadBacklog}. */
  record BacklogRead(Backlog backlog) implements LedgerReply {}

  /** The ledger has removed the released grants. */
  record Released(JobView view) implements LedgerReply {}

  /**
   * The reply to {@link LedgerRequest.TakeTurn}.
   *
   * @param waitMillis 0 if the item may start, and otherwise the time after which to ask again
   */
  record Turn(long waitMillis) implements LedgerReply {}

  /**
   * The reply to {@link LedgerRequest.SeekStraggler}.
   *
   * @param index the item chosen for a backup attempt, whose holder has been asked to requeue its
   *     delivery; {@link #NONE} if no item was chosen
   * @param waitMillis if no item was chosen, the time until one will have run long enough; 0 if
   *     there is no candidate
   */
  record Sought(long index, long waitMillis, JobView view) implements LedgerReply {
    /** The index that means that no item was chosen. */
    public static final long NONE = -1;

    /** Returns true if an item was chosen for a backup attempt. */
    public boolean found() {
      return index != NONE;
    }
  }

  /**
   * The dead worker's leases have been ended. {@code held} lists the indexes of the items and
   * chunks that it held, in ascending order.
   */
  record Revoked(List<Long> held) implements LedgerReply {}

  /**
   * The worker is no longer registered. The view gives the state of the Job, from which the worker
   * takes its exit code.
   */
  record Left(JobView view) implements LedgerReply {}

  /**
   * The worker cannot leave yet and stays registered, because the Job has ended but is not
   * quiescent.
   */
  record NotQuiescent(JobView view) implements LedgerReply {}

  /** The ledger has recovered from the Redis restart and accepts requests again, in this epoch. */
  record Recovered(long epoch) implements LedgerReply {}

  /**
   * Lists the dead letters that must now be published again. {@code reopened} is true if the Job
   * had ended and is active again.
   */
  record Retrying(List<Long> indexes, boolean reopened) implements LedgerReply {}

  /**
   * The ended Job cannot be reopened yet, because it still has registered workers or unreturned
   * grants.
   */
  record Busy(int workers) implements LedgerReply {}

  /**
   * Redis has restarted since the ledger was last used. The caller must send {@link
   * LedgerRequest.Recover} first.
   */
  record Restarted() implements LedgerReply {}

  /**
   * The Job does not exist, or a Job with a different uid has its name. {@code verdict} is the
   * Job's final state if it was deleted and its tombstone remains, and otherwise null.
   */
  record Absent(@Nullable JobView verdict) implements LedgerReply {}
}
