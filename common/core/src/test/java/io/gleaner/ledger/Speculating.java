package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.BACKUPS_ARE_SOUGHT;
import static io.gleaner.ledger.LedgerRule.HOLDERS_ARE_HEARD_OF;
import static io.gleaner.ledger.LedgerRule.LOSERS_ARE_AWAITED;
import static io.gleaner.ledger.LedgerRule.NEVER_A_THIRD;

import io.gleaner.ledger.CommitOutcome.RetryAfter;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LedgerReply.Sought;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;

/**
 * Handles backup attempts. A backup is an item's next attempt, started while the previous one still
 * runs. The first attempt keeps the item's lease, and the backup has its own. If the first attempt
 * ends without deciding the item, the backup's lease becomes the item's lease.
 */
final class Speculating {
  /**
   * No straggler is chosen while there are more leases than this, because backups are meant for the
   * end of a Job.
   */
  static final int MOST_IN_FLIGHT = 1_000;

  private static final long MICROS_PER_MILLI = 1_000;

  private Speculating() {}

  /**
   * Chooses the longest-running item for which no backup was requested yet. Otherwise it chooses
   * the longest-running item whose requested backup has not started, because the hint may have been
   * lost.
   */
  static LedgerReply seek(LedgerDraft draft, LedgerRequest.SeekStraggler seek) {
    boolean possible =
        draft.state.spec.speculate()
            && !draft.state.phase.terminal()
            && draft.state.total >= 0
            && !draft.state.suspended
            && !draft.settling()
            && draft.state.leases.size() <= MOST_IN_FLIGHT;
    if (!possible) {
      return new Sought(Sought.NONE, 0, draft.view());
    }
    long fresh = Sought.NONE;
    long again = Sought.NONE;
    for (Map.Entry<Long, Lease> entry : draft.state.leases.entrySet()) {
      Lease lease = entry.getValue();
      if (worthIt(draft, lease, seek.worker())) {
        long index = entry.getKey();
        Backup backup = draft.state.backups.get(index);
        if (backup == null) {
          fresh = older(draft, fresh, index);
        } else if (backup instanceof Backup.Wanted) {
          again = older(draft, again, index);
        }
      }
    }
    long wait =
        fresh == Sought.NONE
            ? 0
            : Math.max(0, startedAt(draft, fresh) + seek.longMillis() - draft.now);
    if (fresh != Sought.NONE && wait == 0) {
      draft.state.backups = draft.state.backups.plus(fresh, new Backup.Wanted());
      return new Sought(fresh, 0, draft.view());
    }
    return again == Sought.NONE
        ? new Sought(Sought.NONE, wait, draft.view())
        : new Sought(again, 0, draft.view());
  }

  /**
   * Returns true if the item has certainly started on another worker, and has an attempt left for a
   * backup.
   */
  private static boolean worthIt(LedgerDraft draft, Lease lease, String asker) {
    return !lease.batch()
        && !lease.worker().equals(asker)
        && draft.state.workers.containsKey(lease.worker())
        && draft.now < lease.expiresAt()
        && lease.attempt() < draft.state.spec.retry().maxAttempts();
  }

  private static long older(LedgerDraft draft, long best, long index) {
    return best == Sought.NONE || token(draft, index) < token(draft, best) ? index : best;
  }

  /** Returns when the item was granted, in milliseconds. A token is the time of its grant. */
  private static long startedAt(LedgerDraft draft, long index) {
    return token(draft, index) / MICROS_PER_MILLI;
  }

  private static long token(LedgerDraft draft, long index) {
    Lease lease = draft.state.leases.get(index);
    return lease == null ? Long.MAX_VALUE : lease.token();
  }

  /**
   * Answers the claim of an item that another worker holds. Repeats the grant if this worker
   * already runs the backup, starts a backup if one was requested, and otherwise returns null.
   */
  static @Nullable ClaimOutcome claim(LedgerDraft draft, String worker, Claim claim, Lease lease) {
    if (!draft.state.spec.speculate()) {
      return null;
    }
    long index = claim.index();
    Lease backup = draft.backup(index);
    if (backup != null && draft.now >= backup.expiresAt()) {
      lose(draft, index, backup, backup.expiresAt());
      return null;
    }
    if (backup != null && backup.worker().equals(worker)) {
      return grant(draft, index, backup.until(draft.now + draft.state.spec.leaseMillis()));
    }
    boolean due =
        draft.state.backups.get(index) instanceof Backup.Wanted
            || (backup != null && !draft.has(NEVER_A_THIRD))
            || (draft.state.backups.get(index) == null && !draft.has(BACKUPS_ARE_SOUGHT));
    if (!due
        || draft.grantsNothing()
        || Cancelling.isAsked(draft, index)
        || draft.settling()
        || new Hosts(draft).holdsBack(worker)
        || !draft.state.workers.containsKey(worker)) {
      return null;
    }
    if (claim.batch()) {
      return new ClaimOutcome.Suspect();
    }
    ClaimOutcome tooSoon = Pace.start(draft);
    if (tooSoon != null) {
      return tooSoon;
    }
    long until = draft.now + draft.state.spec.leaseMillis();
    return grant(
        draft, index, new Lease(worker, draft.newToken(), lease.attempt() + 1, false, until));
  }

  /**
   * Counts a grant as a heartbeat. The worker may lose the race and still be running when the Job
   * ends, and the end waits only for live workers.
   */
  static void granted(LedgerDraft draft, String worker) {
    RegisteredWorker record = draft.state.workers.get(worker);
    if (draft.state.spec.speculate() && record != null && draft.has(HOLDERS_ARE_HEARD_OF)) {
      draft.state.workers =
          draft.state.workers.plus(
              worker, new RegisteredWorker(record.info(), record.registeredAt(), draft.now));
    }
  }

  private static ClaimOutcome grant(LedgerDraft draft, long index, Lease lease) {
    draft.state.backups = draft.state.backups.plus(index, new Backup.Running(lease));
    draft.state.grants = draft.state.grants.plus(new Grant(index, lease.token()), lease.worker());
    return new ClaimOutcome.Granted(
        lease.token(), lease.attempt(), Refunds.outOfMemory(draft, index));
  }

  /** Records a failure that allows a retry. The concurrent attempt serves as that retry. */
  static RetryAfter leftToTheOther(
      LedgerDraft draft,
      Commit commit,
      Lease committing,
      boolean counts,
      PVector<FailedAttempt> failures) {
    long index = commit.grant().index();
    ItemHistory before = draft.history(index);
    draft.state.retries++;
    Lease left =
        goOn(
            draft,
            index,
            committing,
            counts,
            new ItemHistory(
                before.attempts(),
                before.notBefore(),
                0,
                before.suspicion(),
                commit.outcome().error(),
                before.token(),
                failures));
    return new RetryAfter(Math.max(0, left.expiresAt() - draft.now));
  }

  /**
   * Handles the attempt that lost the race. Its handler runs until its worker learns of that, so
   * its grant stays listed unless a test has removed the rule.
   */
  static void letGo(LedgerDraft draft, long index, @Nullable Lease other) {
    if (other != null && !draft.has(LOSERS_ARE_AWAITED)) {
      draft.state.grants = draft.state.grants.minus(new Grant(index, other.token()));
    }
  }

  /**
   * Records that one of two concurrent attempts was lost with its worker. It counts unless it is
   * refunded, and the other attempt continues.
   */
  static void lose(LedgerDraft draft, long index, Lease lost, long at) {
    if (!draft.live(lost.worker())) {
      draft.state.grants = draft.state.grants.minus(new Grant(index, lost.token()));
    }
    draft.state.retries++;
    ItemHistory before = draft.history(index);
    Refunds.Cause cause = Refunds.causeOf(draft, lost.worker());
    FailedAttempt failure = Exchanging.ended(draft, lost, at, cause.failure());
    goOn(
        draft,
        index,
        lost,
        !(cause.refund() && Refunds.take(draft, index)),
        new ItemHistory(
            before.attempts(),
            before.notBefore(),
            0,
            before.suspicion(),
            cause.error(before),
            before.token(),
            before.failuresAnd(failure)));
  }

  /**
   * Handles the end of one of two concurrent attempts that did not decide the item. The other
   * attempt takes over the item's lease.
   *
   * @param counts whether the ended attempt counts
   * @param history the item's new history, whose attempts and token this method fills in
   * @return the lease of the remaining attempt
   */
  static Lease goOn(
      LedgerDraft draft, long index, Lease ended, boolean counts, ItemHistory history) {
    Lease first = draft.state.leases.get(index);
    Lease second = draft.backup(index);
    if (first == null || second == null) {
      throw new IllegalStateException("item " + index + " has no two attempts");
    }
    boolean firstEnded = ended.token() == first.token();
    int number = counts ? first.attempt() + 1 : first.attempt();
    Lease left = (firstEnded ? second : first).counting(number);
    draft.state.leases = draft.state.leases.plus(index, left);
    draft.state.backups =
        firstEnded
            ? draft.state.backups.minus(index)
            : draft.state.backups.plus(index, new Backup.Spent());
    draft.state.histories =
        draft.state.histories.plus(
            index,
            new ItemHistory(
                counts ? first.attempt() : history.attempts(),
                history.notBefore(),
                history.releases(),
                history.suspicion(),
                history.error(),
                Math.max(history.token(), second.token()),
                history.failures()));
    return left;
  }
}
