package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * An operation on a Job's ledger. Each request runs atomically as one Lua script, using the Redis
 * clock. Requests are idempotent, so one whose reply was lost can be sent again.
 */
public sealed interface LedgerRequest {
  /**
   * A request that only the leader may send. It carries the token from {@link LedgerReply.Leading}.
   */
  sealed interface OfLeader extends LedgerRequest {
    /** Returns the token that proves that the sender is the leader. */
    long leader();
  }

  /**
   * A worker's request that depends on its leases, which a Redis restart drops. While they can
   * still be regained, the ledger answers {@link LedgerReply.Restarted} unless the request has the
   * current epoch. So a worker learns of a restart in the same way whoever has recovered the
   * ledger.
   */
  sealed interface OfHolder extends LedgerRequest {
    /** The epoch of a request that is not checked. */
    long ANY_EPOCH = 0;

    /** Returns the epoch in which the worker holds its leases, or {@link #ANY_EPOCH}. */
    long epoch();

    /** Returns this request with another epoch. */
    OfHolder inEpoch(long epoch);
  }

  /**
   * Creates the Job with the given {@code uid}, or opens the existing Job, which keeps its own uid.
   */
  record Open(String uid, LedgerSpec spec) implements LedgerRequest {}

  /**
   * Changes the Job's spec. The lease duration, the chunk size and the setting for backup attempts
   * cannot change, because running workers depend on them.
   */
  record Amend(long leader, LedgerSpec spec) implements OfLeader {}

  /** Changes only {@link LedgerSpec#stepMicros}, so that it cannot undo another change. */
  record SetRate(long leader, long stepMicros) implements OfLeader {}

  /**
   * Acquires or renews the lead for {@code ttlMillis}. Only the leader may fill and coordinate the
   * Job.
   */
  record Lead(String holder, long ttlMillis) implements LedgerRequest {}

  /** Gives up the lead, so that another process can take it at once. */
  record StepDown(long leader) implements OfLeader {}

  /**
   * Records that the broker has confirmed every item with an index below {@code mark}. {@code
   * digest} covers the bodies of those items. A Job that sorts its items records all of them before
   * it publishes any.
   */
  record Filled(long leader, long mark, String digest) implements OfLeader {}

  /** Stores the leader's estimate of the time left, for {@link JobSnapshot#estimatedMillis}. */
  record Estimate(long leader, long millis) implements OfLeader {}

  /** Records that the input has ended after {@code total} items. */
  record Seal(long leader, long total) implements OfLeader {}

  /**
   * Lets the input continue at the mark, and reopens the Job if it has ended. The reply is {@link
   * LedgerReply.Busy} while that is not possible yet, and {@link LedgerReply.SealRefused} if found
   * items have taken the next indexes.
   */
  record Unseal(long leader) implements OfLeader {}

  /** Registers a worker before its first claim. */
  record Register(WorkerInfo worker) implements LedgerRequest {}

  /**
   * Commits outcomes, then claims items, in one call.
   *
   * @param host the host to record in the results, or empty
   * @param keepsItems true if the granted items are to prefer this worker's host from now on
   */
  record Exchange(
      String worker,
      List<Commit> commits,
      List<Claim> claims,
      long epoch,
      String host,
      boolean keepsItems)
      implements OfHolder {
    /** Creates an exchange that names no host. */
    public Exchange(String worker, List<Commit> commits, List<Claim> claims, long epoch) {
      this(worker, commits, claims, epoch, "", false);
    }

    /** Creates an exchange whose epoch is not set yet. */
    public Exchange(String worker, List<Commit> commits, List<Claim> claims) {
      this(worker, commits, claims, ANY_EPOCH);
    }

    @Override
    public Exchange inEpoch(long other) {
      return new Exchange(worker, commits, claims, other, host, keepsItems);
    }

    /** Returns this exchange as that of a worker on the given host. */
    public Exchange on(String name, boolean keeps) {
      return new Exchange(worker, commits, claims, epoch, name, keeps);
    }
  }

  /**
   * Commits finished items of a {@link io.gleaner.item.Chunk}. A part leaves the chunk's lease as
   * it is. The last commit ends it: the chunk is never granted again, and its remaining items are
   * handled individually.
   *
   * @param kept the indexes of the items that the worker will commit individually, such as failed
   *     or still running ones. Each gets its own lease with the chunk's token.
   * @param doneInParts how many items the parts before this last commit had, or -1 in a part
   * @param host the host to record in the results, or empty
   */
  record CommitChunk(
      String worker,
      Grant chunk,
      int size,
      List<Commit> done,
      List<Long> kept,
      int doneInParts,
      long epoch,
      String host)
      implements OfHolder {
    /** Returns a part whose epoch is not set yet. */
    public static CommitChunk part(String worker, Grant chunk, int size, List<Commit> done) {
      return new CommitChunk(worker, chunk, size, done, List.of(), -1, ANY_EPOCH, "");
    }

    /** Returns a last commit whose epoch is not set yet. */
    public static CommitChunk last(
        String worker, Grant chunk, int size, List<Commit> done, List<Long> kept, int doneInParts) {
      return new CommitChunk(worker, chunk, size, done, kept, doneInParts, ANY_EPOCH, "");
    }

    /** Returns whether the worker goes on with the chunk. */
    public boolean isPart() {
      return doneInParts < 0;
    }

    @Override
    public CommitChunk inEpoch(long other) {
      return new CommitChunk(worker, chunk, size, done, kept, doneInParts, other, host);
    }

    /** Returns this commit as that of a worker on the given host. */
    public CommitChunk on(String name) {
      return new CommitChunk(worker, chunk, size, done, kept, doneInParts, epoch, name);
    }
  }

  /**
   * A worker's heartbeat, which renews all its leases and registers it again if necessary.
   *
   * @param complete true if the worker has no claim in flight, so that the ledger can remove every
   *     grant of this worker that is not listed
   * @param epoch the latest epoch that the worker knows. After a Redis restart only a heartbeat
   *     with the new epoch regains leases, because an older one may come from a frozen worker whose
   *     items have since been granted to others. It is answered with {@link LedgerReply.Restarted}.
   */
  record Renew(WorkerInfo worker, List<Held> held, boolean complete, long epoch)
      implements LedgerRequest {}

  /**
   * Returns grants without an outcome. The first two consecutive releases of an item do not count
   * as attempts, and a release never counts if the handlers were not {@code started}. A grant that
   * a newer one has superseded is only removed from the worker's list.
   *
   * @param excuse empty, or the reason why the items are not to blame. Each release is then
   *     refunded instead, and once an item has no refund left, it counts as an attempt with this
   *     error.
   */
  record Release(String worker, List<Grant> grants, boolean started, String excuse, long epoch)
      implements OfHolder {
    /** Creates a release whose epoch is not set yet. */
    public Release(String worker, List<Grant> grants, boolean started, String excuse) {
      this(worker, grants, started, excuse, ANY_EPOCH);
    }

    /** Creates a release without an excuse of its own. */
    public Release(String worker, List<Grant> grants, boolean started) {
      this(worker, grants, started, "");
    }

    @Override
    public Release inEpoch(long other) {
      return new Release(worker, grants, started, excuse, other);
    }
  }

  /**
   * Asks for a backup attempt of the longest-running item of another worker, provided that it has
   * run for at least {@code longMillis}. An idle worker sends this if the Job allows backup
   * attempts ({@link LedgerSpec#speculate}).
   */
  record SeekStraggler(String worker, long longMillis) implements LedgerRequest {}

  /**
   * Asks whether an item may start now although its grant is old, because it had to wait for its
   * machine's resources. This counts as a start under the rate limit, and respects a pause.
   */
  record TakeTurn() implements LedgerRequest {}

  /**
   * Deregisters a worker that is about to exit; the reply carries the Job's state. The request is
   * refused while the Job has ended but is not yet quiescent.
   */
  record Leave(String worker) implements LedgerRequest {}

  /**
   * Declares a worker dead and ends its leases at once. The leader sends this after it has killed
   * the worker's handlers.
   *
   * @param reason the error to record for the lost attempts, or empty for {@link
   *     FailedAttempt#LOST}
   * @param refund whether the lost attempts are refunded; an earlier {@link Excuse} is ignored
   */
  record Revoke(long leader, String worker, String reason, boolean refund) implements OfLeader {
    /** Creates the revocation of a worker that one of its items may have killed. */
    public Revoke(long leader, String worker) {
      this(leader, worker, "", false);
    }
  }

  /**
   * Records that a worker's items are not to blame if it releases them or lets their leases expire.
   * Such attempts are refunded, up to {@link LedgerSpec#MAX_REFUNDS} times per item, and recorded
   * with {@code reason} as their error. The excuse may be sent before the worker has registered,
   * and lasts until it leaves or is revoked.
   */
  record Excuse(long leader, String worker, String reason) implements OfLeader {}

  /**
   * Makes the ledger usable again after a Redis restart. Normally nothing is granted for one short
   * lease afterwards, because forgotten lease holders may still be running.
   *
   * @param alone true to skip that wait, because the caller has just started the servers with a new
   *     password and every worker of an earlier run is dead
   */
  record Recover(boolean alone) implements LedgerRequest {}

  /**
   * Fails the Job if its deadline has passed. Every request makes this check, and this one does
   * nothing else.
   */
  record CheckDeadline(long leader) implements OfLeader {}

  /** Passes a message to all of the Job's connections, without changing anything. */
  record Announce(long leader, ScaleMessage message) implements OfLeader {}

  /**
   * Asks for items that other hosts were refused and that this worker's host may claim. Each offer
   * goes to one worker, and is made again if the item is refused again.
   */
  record TakeOffers(String worker, int most) implements LedgerRequest {}

  /**
   * Asks for items of the {@link Backlog} that a worker has room for. If the reply is lost, they
   * can be taken again a few seconds later.
   *
   * @param returned the items whose reservations have ended since the last request
   * @param added delivered items that the backlog has asked for
   * @param delivered items of which the worker has only a delivery
   */
  record TakeItems(
      String worker,
      Backlog.Room room,
      List<Long> returned,
      List<Backlog.Entry> added,
      List<Long> delivered)
      implements LedgerRequest {}

  /**
   * Asks for items of a Job that {@linkplain Submission#hasList has a list}; any other declines it.
   * They are handed out again after a short lease, unless they are running or have ended by then.
   *
   * @param returned the items that the caller has taken earlier, and no longer wants
   */
  record TakeListed(List<Long> returned, int most) implements LedgerRequest {}

  /** Adds items to the {@link Backlog}. With {@code replace}, it is emptied first. */
  record AddToBacklog(long leader, boolean replace, List<Backlog.Entry> entries)
      implements OfLeader {}

  /**
   * Lets items that have run out of memory wait for a larger worker. This lapses after a short
   * lease, unless it is repeated.
   */
  record AllowGrowth(long leader, Backlog.Growth growth) implements OfLeader {}

  /** Asks for a snapshot of the {@link Backlog}. */
  record ReadBacklog(long leader) implements OfLeader {}

  /**
   * Makes dead letters of items of the {@link Backlog} that fit on no worker, unless they have a
   * lease.
   *
   * @param reasons the error of each, by index
   */
  record BuryUnfit(long leader, SortedMap<Long, String> reasons) implements OfLeader {}

  /** Makes a dead letter of an item that must not start, unless it has ended or may be running. */
  record Reject(long leader, WorkItem item, String reason) implements OfLeader {}

  /**
   * Makes a dead letter of a done item whose result has turned out to be wrong. A complete Job then
   * fails, unless it tolerates that many failures. Any other item stays as it is.
   *
   * @param startedAt when the attempt that succeeded began. The new result has that time, and so
   *     {@linkplain ItemResult#retracts replaces} the success in a log of results.
   */
  record Retract(long leader, WorkItem item, long startedAt, String reason) implements OfLeader {}

  /**
   * Marks items as done whose results the leader has from an earlier version of the Job. It must
   * precede filling, and is ignored once the Job has a mark, a lease or an item that has ended.
   * None of these items may be published afterwards.
   */
  record Keep(long leader, BitSet indexes) implements OfLeader {}

  /** Says whether more hosts are starting, for which items that have failed then wait a while. */
  record ExpectHosts(long leader, boolean more) implements OfLeader {}

  /** Gives the hosts that are paused or left out another chance, and expects no more hosts. */
  record ForgetHosts(long leader) implements OfLeader {}

  /** Ends the Job as failed. */
  record Fail(long leader, String reason) implements OfLeader {}

  /**
   * Records that the {@code --on-end} notification was delivered. It is not sent again unless the
   * Job is reopened.
   */
  record Told(long leader) implements OfLeader {}

  /**
   * Moves the {@link JobSnapshot#endedAt} of a complete Job to now, because a later run has found
   * nothing to add to it. Any other Job stays as it is.
   */
  record RenewEnd(long leader) implements OfLeader {}

  /** Suspends or resumes the Job. */
  record Suspend(long leader, boolean suspended) implements OfLeader {}

  /**
   * Stops granting items, and suspends the Job once those that are running have ended. A {@link
   * Suspend} ends the wait, either way.
   */
  record Drain(long leader) implements OfLeader {}

  /**
   * Marks items as cancelled. The worker that runs a marked item, or claims it next, makes it a
   * dead letter. An item that finishes before its worker hears of the mark keeps its outcome.
   * Nothing is marked if one of the items is unknown.
   *
   * @param evenIfEnded whether the items of a Job that has ended are marked too, so that they do
   *     not start if it is reopened
   */
  record Cancel(List<Long> indexes, boolean evenIfEnded) implements LedgerRequest {
    /** Marks nothing if the Job has ended. */
    public Cancel(List<Long> indexes) {
      this(indexes, /* evenIfEnded= */ false);
    }
  }

  /**
   * Makes dead letters of those of these items that are marked as cancelled and have no lease, so
   * that they need not wait for their turn in the queue.
   */
  record BuryCancelled(long leader, List<WorkItem> items) implements OfLeader {}

  /**
   * Deletes the results before position {@code through}, which the caller has stored safely
   * elsewhere.
   */
  record Discard(long leader, long through) implements OfLeader {}

  /**
   * Moves the given dead letters, or all of them if {@code indexes} is empty, to the list of items
   * to republish. Reopens the Job if it has ended. Cancellations of these items that have not taken
   * effect yet are withdrawn.
   */
  record Retry(long leader, List<Long> indexes) implements OfLeader {}

  /**
   * Removes retried items from the list of items to republish, because the broker has confirmed
   * them.
   */
  record Republished(long leader, List<Long> indexes) implements OfLeader {}

  /**
   * Deletes the Job. A tombstone with its final state remains for workers that reconnect later. A
   * submitted Job is declined until {@link BeginDeletion}, and while it has any queues.
   */
  record Delete(long leader) implements OfLeader {}

  /**
   * A request that concerns a submitted Job. Unless it says otherwise, the reply is {@link
   * LedgerReply.Accepted}, or {@link LedgerReply.Declined} if its condition does not hold.
   */
  sealed interface OfSubmitted extends LedgerRequest {}

  /**
   * Creates a submitted Job, and gives {@code holder} the lead in the same step. The reply is
   * {@link LedgerReply.Opened}, or {@link LedgerReply.Taken} if a Job with another uid has the
   * name. It is declined once the deletion of the Job with this uid has begun.
   *
   * @param keepMillis see {@link Submission#keepMillis}
   * @param parameters see {@link SubmittedInput#parameters}
   * @param needsCallback see {@link Submission.End#needsCallback}
   * @param list if present, it is stored unless the Job is sealed. That seals the Job, and ends the
   *     lead.
   */
  record Submit(
      String uid,
      LedgerSpec spec,
      String holder,
      long leadMillis,
      long keepMillis,
      Bytes parameters,
      boolean needsCallback,
      Optional<SmallList> list)
      implements OfSubmitted {
    /** Creates a request without parameters or a list, for a Job whose end any worker handles. */
    public Submit(String uid, LedgerSpec spec, String holder, long leadMillis, long keepMillis) {
      this(uid, spec, holder, leadMillis, keepMillis, Bytes.EMPTY, false, Optional.empty());
    }

    /** Returns this request with the Job's whole list. */
    public Submit storing(SmallList whole) {
      return new Submit(
          uid, spec, holder, leadMillis, keepMillis, parameters, needsCallback, Optional.of(whole));
    }
  }

  /** Stores the {@link SubmittedInput#fingerprint} of a list that is in the queue. */
  record Fingerprint(String fingerprint) implements OfSubmitted {}

  /**
   * Reserves the Job's ends for workers with a callback, and records that one is ready for this
   * long. A Job of 0.7.0 declines it.
   */
  record OfferCallback(long millis) implements OfSubmitted {}

  /**
   * Takes or renews the right to act on the end of this generation. It can be taken once the Job is
   * quiescent and no other claim lasts, and until the end is handled or the Job is being deleted.
   *
   * @param hasCallback must be true if the end {@linkplain Submission.End#needsCallback needs one}
   */
  record ClaimEnd(long generation, String holder, long millis, boolean hasCallback)
      implements OfSubmitted {}

  /** Ends the holder's claim after a failure, and allows the next one only after the delay. */
  record PostponeEnd(long generation, String holder, long millis, String error)
      implements OfSubmitted {}

  /** Records that a worker has acted on the end, unless the Job has been reopened since. */
  record EndHandled(long generation) implements OfSubmitted {}

  /**
   * Gives the Job the id of new queues if it has neither queues nor a list. It is declined if the
   * Job is being deleted, or if the lead has expired.
   */
  record OpenQueues(long leader) implements OfSubmitted {}

  /**
   * Gives up the Job's queues for good, which the caller deletes after a barrier. The Job must have
   * queues, and either be being deleted or have no unfinished item, no live worker and no leader.
   */
  record RetireQueues() implements OfSubmitted {}

  /** Forgets the retired queues with this id, which the caller has deleted. */
  record QueuesDeleted(long queues) implements OfSubmitted {}

  /**
   * Cancels the Job, and marks it so that nothing but its deletion can follow. Only the first such
   * request is accepted.
   *
   * @param generation the generation that has expired; it matters for no other cause
   */
  record BeginDeletion(Cause cause, long generation) implements OfSubmitted {
    /** Why a Job is deleted, which decides the request's condition. */
    public enum Cause {
      /** A user has asked for it. There is no condition. */
      REQUESTED,
      /** Its submitter is gone. The Job must be unsealed, and have no leader. */
      ABANDONED,
      /** Its time is up. The generation's end must be handled, and the Job must have no leader. */
      EXPIRED
    }
  }

  /**
   * A grant that a worker lists in its heartbeat because it believes that it holds it.
   *
   * @param attempt the attempt number, so that the ledger can restore it after a Redis restart
   * @param batch true if the item was granted in a batch
   * @param live false if the lease has expired by the worker's own clock. The grant is still listed
   *     while its handler is being killed, but the lease is never regained, because the item may
   *     have gone to another worker in a grant that Redis has lost.
   * @param pausable as {@link Claim#pausable}. Such a lease is renewed even if it is not live,
   *     unless the ledger has ended it
   * @param extendMillis the length of the extended lease that the worker asks for, or 0 for none. A
   *     Redis restart keeps such a lease, so the worker may rely on it after a barrier. It is never
   *     given for a chunk, or in a Job with backup attempts.
   */
  record Held(
      Grant grant, int attempt, boolean batch, boolean live, boolean pausable, long extendMillis) {
    /** Lists a grant that is neither pausable nor to be extended. */
    public Held(Grant grant, int attempt, boolean batch, boolean live) {
      this(grant, attempt, batch, live, false, 0);
    }
  }
}
