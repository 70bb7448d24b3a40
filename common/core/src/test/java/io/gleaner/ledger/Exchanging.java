package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.BATCHES_COUNT_NO_ATTEMPT;
import static io.gleaner.ledger.LedgerRule.COMMITS_ARE_FENCED;
import static io.gleaner.ledger.LedgerRule.THE_OTHER_DECIDES;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.CommitOutcome.Committed;
import io.gleaner.ledger.CommitOutcome.Refused;
import io.gleaner.ledger.CommitOutcome.RetryAfter;
import io.gleaner.ledger.ItemHistory.Suspicion;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.retry.RetryPolicy;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.PVector;

/**
 * Applies the commits of an exchange, passes its claims to {@link Claiming}, and records lost
 * attempts.
 */
final class Exchanging {
  private Exchanging() {}

  static LedgerReply exchange(LedgerDraft draft, LedgerRequest.Exchange exchange) {
    List<CommitOutcome> commits = new ArrayList<>();
    for (Commit commit : exchange.commits()) {
      commits.add(commit(draft, exchange.worker(), exchange.host(), commit));
    }
    List<ClaimOutcome> claims = new ArrayList<>();
    for (Claim claim : exchange.claims()) {
      claims.add(Claiming.claim(draft, exchange.worker(), claim, exchange.keepsItems()));
    }
    if (claims.stream().anyMatch(ClaimOutcome.Granted.class::isInstance)) {
      Speculating.granted(draft, exchange.worker());
    }
    return new Exchanged(commits, claims, draft.view());
  }

  private static CommitOutcome commit(
      LedgerDraft draft, String worker, String host, Commit commit) {
    Grant grant = commit.grant();
    long index = grant.index();
    draft.state.grants = draft.state.grants.minus(grant);
    if (draft.state.phase.terminal() || draft.terminal(index)) {
      return new Refused();
    }
    Lease lease = draft.state.leases.get(index);
    Lease backup = draft.backup(index);
    boolean second = backup != null && backup.token() == grant.token();
    boolean fenced = lease == null || lease.token() != grant.token();
    if (draft.has(COMMITS_ARE_FENCED) && fenced && !second) {
      return new Refused();
    }
    Lease committing = second ? backup : lease;
    Lease other = second ? lease : backup;
    AttemptOutcome outcome = commit.outcome();
    if (outcome.kind() == AttemptOutcome.Kind.DONE) {
      int found = outcome.found().size();
      if (found > 0 && draft.state.total < 0) {
        return new CommitOutcome.NotSealed();
      } else if (draft.state.total + found > LedgerSpec.MAX_ITEMS) {
        JobEnd.fail(draft, FoundItems.TOO_MANY_ITEMS);
        return new Refused();
      }
      draft.unlease(index);
      draft.state.done = draft.state.done.plus(index);
      new HostOutcomes(draft).success(grant, worker);
      Waits.endGivingWay(draft);
      Cancelling.forget(draft, index);
      Speculating.letGo(draft, index, other);
      PVector<FailedAttempt> earlier = draft.history(index).failures();
      if (committing != null && other != null) {
        earlier =
            draft.history(index).failuresAnd(ended(draft, other, draft.now, FailedAttempt.OUTRUN));
      }
      draft.forgetHistory(index);
      new Schedule(draft).remove(index);
      Collecting.add(draft, result(draft, worker, host, commit, true, earlier));
      draft.state.found = draft.state.found.minus(index);
      long first = found > 0 ? FoundItems.register(draft, index, outcome.found()) : -1;
      JobEnd.endIfOver(draft);
      return found > 0 ? new CommitOutcome.Found(first) : new Committed();
    }
    if (outcome.kind() == AttemptOutcome.Kind.CHECKPOINTED
        && committing != null
        && other == null
        && Continuations.take(draft, index, committing)) {
      return new RetryAfter(0);
    }
    Waits.Wait asked = Waits.ask(draft, worker, commit);
    boolean cancelling = Cancelling.isAsked(draft, index);
    boolean stopped = outcome.kind() == AttemptOutcome.Kind.CANCELLED;
    boolean cancelled = cancelling && stopped;
    boolean refunded = outcome.kind() == AttemptOutcome.Kind.REFUNDED && Refunds.take(draft, index);
    refunded |= new HostOutcomes(draft).failure(grant, worker, outcome);
    boolean counts =
        stopped ? cancelled : outcome.kind() != AttemptOutcome.Kind.IGNORED && !refunded;
    int number = committing == null ? commit.attempt() : committing.attempt();
    int attempts = counts ? number : number - 1;
    boolean failsTheJob = outcome.kind() == AttemptOutcome.Kind.FAILED_THE_JOB;
    boolean forGood =
        cancelled || failsTheJob || outcome.kind() == AttemptOutcome.Kind.FAILED_FOR_GOOD;
    PVector<FailedAttempt> failures =
        draft
            .history(index)
            .failuresAnd(
                new FailedAttempt(
                    commit.attempt(),
                    worker,
                    draft.hostOf(worker),
                    outcome.exitCode(),
                    draft.now,
                    outcome.durationMillis(),
                    outcome.error()));
    if (!forGood && committing != null && other != null && draft.has(THE_OTHER_DECIDES)) {
      return asked.answer(
          Speculating.leftToTheOther(draft, commit, committing, counts, failures).waitMillis());
    }
    if (forGood || attempts >= draft.state.spec.retry().maxAttempts()) {
      if (failsTheJob) {
        JobEnd.fail(draft, JobEnd.FAILURE_POLICY);
      }
      DeadLetter letter =
          new DeadLetter(
              commit.item(),
              attempts,
              outcome.exitCode(),
              outcome.error(),
              outcome.errorTail(),
              failures);
      PVector<FailedAttempt> earlier = draft.history(index).failures();
      Cancelling.noteIf(cancelled, draft, index);
      bury(draft, index, letter, result(draft, worker, host, commit, false, earlier));
      Speculating.letGo(draft, index, other);
      return new Committed();
    }
    draft.unlease(index);
    draft.state.retries++;
    if (counts && attempts == 1) {
      EarlyRetries.firstAttemptFailed(draft.state);
    }
    long delay = delayMillis(draft.state.spec.retry(), commit.attempt(), commit.jitter());
    long wait = cancelling ? 0 : Waits.delay(draft, index, asked, delay);
    draft.state.histories =
        draft.state.histories.plus(
            index,
            new ItemHistory(
                attempts,
                draft.now + wait,
                0,
                draft.history(index).suspicion(),
                outcome.error(),
                Math.max(grant.token(), draft.history(index).token()),
                failures));
    new Schedule(draft).delay(index, draft.now + wait);
    return asked.answer(wait);
  }

  static void bury(LedgerDraft draft, long index, DeadLetter letter, ItemResult result) {
    draft.state.dead = draft.state.dead.plus(index, letter);
    draft.forgetPlacement(index);
    Cancelling.forget(draft, index);
    draft.unlease(index);
    draft.forgetHistory(index);
    new Schedule(draft).remove(index);
    Collecting.add(draft, result);
    JobEnd.endIfOver(draft);
  }

  /**
   * Records that a lease was lost with its worker. The attempt counts unless it was in a batch or
   * chunk, or is refunded. The loss of a first attempt causes no retry delay, because the item is
   * seldom the cause.
   */
  static void lose(LedgerDraft draft, long index, Lease lease, long at, int jitter) {
    draft.unlease(index);
    if (!draft.live(lease.worker())) {
      draft.state.grants = draft.state.grants.minus(new Grant(index, lease.token()));
    }
    if (Chunk.is(index)) {
      Chunks.lose(draft, index, lease);
      return;
    }
    if (lease.batch() && draft.has(BATCHES_COUNT_NO_ATTEMPT)) {
      ItemHistory dropped = dropped(draft.history(index), lease);
      draft.state.histories = draft.state.histories.plus(index, dropped);
      return;
    }
    draft.state.retries++;
    long delay = delayMillis(draft.state.spec.retry(), lease.attempt() - 1, jitter);
    ItemHistory before = draft.history(index);
    Refunds.Cause cause = Refunds.causeOf(draft, lease.worker());
    boolean refunded = cause.refund() && Refunds.take(draft, index);
    FailedAttempt lost = ended(draft, lease, at, cause.failure());
    ItemHistory after =
        new ItemHistory(
            refunded ? lease.attempt() - 1 : lease.attempt(),
            at + delay,
            0,
            before.suspicion().atLeast(lease.batch() ? Suspicion.SUSPECT : Suspicion.NONE),
            cause.error(before),
            Math.max(lease.token(), before.token()),
            before.failuresAnd(lost));
    draft.state.histories =
        draft.state.histories.plus(index, refunded ? after : Suspects.blame(draft, after, lease));
  }

  /**
   * Returns an item's history after its batch was lost. The attempt does not count, because it may
   * never have started. The item is no longer granted in batches, because it may have killed the
   * worker.
   */
  static ItemHistory dropped(ItemHistory before, Lease lease) {
    return new ItemHistory(
        before.attempts(),
        before.notBefore(),
        0,
        before.suspicion().atLeast(Suspicion.SUSPECT),
        before.error(),
        lease.token(),
        before.failures());
  }

  /**
   * Describes an attempt whose worker reported no outcome. The duration is computed from the token,
   * which is the time of the grant.
   */
  static FailedAttempt ended(LedgerDraft draft, Lease lease, long at, String why) {
    long millis = Math.max(0, at - lease.token() / 1_000);
    return new FailedAttempt(
        lease.attempt(), lease.worker(), draft.hostOf(lease.worker()), -1, at, millis, why);
  }

  static ItemResult result(
      LedgerDraft draft,
      String worker,
      String host,
      Commit commit,
      boolean done,
      List<FailedAttempt> earlier) {
    AttemptOutcome outcome = commit.outcome();
    return new ItemResult(
        Collecting.next(draft),
        commit.grant().index(),
        commit.item(),
        commit.attempt(),
        worker,
        host,
        done,
        outcome.exitCode(),
        outcome.startedAt(),
        outcome.durationMillis(),
        outcome.output(),
        outcome.error(),
        outcome.file(),
        earlier,
        outcome.large(),
        outcome.usage());
  }

  /**
   * Returns the retry delay, which doubles up to a maximum. Half of it is fixed, and the other half
   * is scaled by the caller's jitter.
   */
  private static long delayMillis(RetryPolicy policy, int failures, int jitter) {
    if (failures <= 0 || policy.initialDelayMillis() == 0) {
      return 0;
    }
    long full = policy.initialDelayMillis();
    for (int i = 1; i < failures && full < policy.maxDelayMillis(); i++) {
      full *= 2;
    }
    long capped = Math.min(full, policy.maxDelayMillis());
    return capped / 2 + capped / 2 * jitter / RetryPolicy.JITTER_SCALE;
  }
}
