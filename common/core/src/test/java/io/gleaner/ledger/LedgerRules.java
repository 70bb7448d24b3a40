package io.gleaner.ledger;

import io.gleaner.ledger.LedgerReply.Absent;
import io.gleaner.ledger.LedgerReply.Accepted;
import io.gleaner.ledger.LedgerReply.NotLeader;
import io.gleaner.ledger.LedgerReply.Recovered;
import io.gleaner.ledger.LedgerReply.Restarted;
import java.util.EnumSet;
import java.util.Set;

/**
 * The specification of the ledger: a pure function from a state and a request to the next state and
 * a reply. The Redis scripts are tested against it.
 *
 * <p>Three checks come first. Every request except {@link LedgerRequest.Open}, {@link
 * LedgerRequest.Submit}, {@link LedgerRequest.Recover} and {@link LedgerRequest.Register} must name
 * the Job by its uid. Every request except {@link LedgerRequest.Recover} is refused if Redis has
 * restarted since the ledger was last used. The Job fails if its deadline has passed.
 */
public final class LedgerRules {
  private final Set<LedgerRule> rules;

  private LedgerRules(Set<LedgerRule> rules) {
    this.rules = rules;
  }

  /** Returns the model with all of its rules. */
  public static LedgerRules whole() {
    return new LedgerRules(EnumSet.allOf(LedgerRule.class));
  }

  /** Returns the model without one rule, for a test that shows the rule to be necessary. */
  public static LedgerRules without(LedgerRule removed) {
    return new LedgerRules(EnumSet.complementOf(EnumSet.of(removed)));
  }

  /**
   * Applies one request.
   *
   * @param state the ledger before the request
   * @param uid the uid of the Job that the caller means, or empty if the caller does not know it
   *     yet
   * @param server the Redis process and its clock
   */
  public Applied apply(LedgerState state, String uid, LedgerRequest request, RedisInstance server) {
    LedgerDraft draft = new LedgerDraft(state, server, rules);
    LedgerReply reply = answer(draft, uid, request);
    return new Applied(draft.state, reply, draft.offered);
  }

  private static LedgerReply answer(LedgerDraft draft, String uid, LedgerRequest request) {
    if (request instanceof LedgerRequest.Open open
        && !draft.state.present()
        && !open.spec().isSubmitted()) {
      return Filling.create(draft, open);
    }
    if (request instanceof LedgerRequest.Submit submit && !submit.uid().equals(draft.state.uid)) {
      return new Submitting(draft).create(submit);
    }
    boolean mayNotKnow =
        request instanceof LedgerRequest.Open
            || request instanceof LedgerRequest.Submit
            || request instanceof LedgerRequest.Register
            || request instanceof LedgerRequest.Recover;
    if (draft.state.uid.isEmpty()
        || (!uid.equals(draft.state.uid) && !(mayNotKnow && uid.isEmpty()))) {
      LedgerState.Tombstone tombstone = draft.state.tombstone;
      return new Absent(
          tombstone != null && (uid.isEmpty() || tombstone.uid().equals(uid))
              ? tombstone.verdict()
              : null);
    }
    if (request instanceof LedgerRequest.Recover recover) {
      Recovery.recover(draft, recover.alone());
      return new Recovered(draft.state.epoch);
    }
    if (!draft.state.runId.equals(draft.server.runId())) {
      return new Restarted();
    }
    draft.keepTime();
    JobEnd.checkDeadline(draft);
    draft.checkDrain();
    if (Recovery.isBehind(draft, request)) {
      return new Restarted();
    }
    long leader = leaderToken(request);
    if (leader != 0 && leader != draft.state.leader.token()) {
      return notLeader(draft);
    }
    return new Submitting(draft).refusal(request).orElseGet(() -> dispatch(draft, request));
  }

  private static LedgerReply dispatch(LedgerDraft draft, LedgerRequest request) {
    if (request instanceof LedgerRequest.Exchange exchange) {
      return Exchanging.exchange(draft, exchange);
    } else if (request instanceof LedgerRequest.CommitChunk commit) {
      return Chunks.commit(draft, commit);
    } else if (request instanceof LedgerRequest.Renew renew) {
      return Workers.renew(draft, renew);
    } else if (request instanceof LedgerRequest.Release release) {
      return Workers.release(draft, release);
    } else if (request instanceof LedgerRequest.SeekStraggler seek) {
      return Speculating.seek(draft, seek);
    } else if (request instanceof LedgerRequest.TakeOffers take) {
      return new Placements(draft).take(take);
    } else if (request instanceof LedgerRequest.TakeItems take) {
      return new Packing(draft, take).take();
    } else if (request instanceof LedgerRequest.TakeTurn) {
      return Pace.takeTurn(draft);
    } else if (request instanceof LedgerRequest.AddToBacklog add) {
      return new Backlogs(draft).feed(add);
    } else if (request instanceof LedgerRequest.ReadBacklog) {
      return new Backlogs(draft).read();
    } else if (request instanceof LedgerRequest.AllowGrowth allow) {
      return new Backlogs(draft).allow(allow.growth());
    } else if (request instanceof LedgerRequest.BuryUnfit bury) {
      return new Backlogs(draft).bury(bury);
    } else if (request instanceof LedgerRequest.ExpectHosts expect) {
      return new Hosts(draft).expect(expect.more());
    } else if (request instanceof LedgerRequest.ForgetHosts) {
      return new Hosts(draft).forget();
    } else if (request instanceof LedgerRequest.Register register) {
      return Workers.register(draft, register);
    } else if (request instanceof LedgerRequest.Leave leave) {
      return Workers.leave(draft, leave);
    } else if (request instanceof LedgerRequest.Revoke revoke) {
      return Workers.revoke(draft, revoke);
    } else if (request instanceof LedgerRequest.Excuse excuse) {
      return Refunds.excuse(draft, excuse);
    } else if (request instanceof LedgerRequest.Open open) {
      return Filling.reopen(draft, open);
    } else if (request instanceof LedgerRequest.Amend amend) {
      return Filling.amend(draft, amend.spec());
    } else if (request instanceof LedgerRequest.SetRate rate) {
      draft.state.spec = draft.state.spec.withStepMicros(rate.stepMicros());
      return new Accepted();
    } else if (request instanceof LedgerRequest.Lead lead) {
      return Filling.lead(draft, lead);
    } else if (request instanceof LedgerRequest.StepDown) {
      draft.state.leader = LedgerState.Leader.NOBODY;
      return new Accepted();
    } else if (request instanceof LedgerRequest.Filled filled) {
      return Filling.filled(draft, filled);
    } else if (request instanceof LedgerRequest.Keep keep) {
      return Filling.keep(draft, keep);
    } else if (request instanceof LedgerRequest.Reject reject) {
      return Cancelling.reject(draft, reject);
    } else if (request instanceof LedgerRequest.Retract retract) {
      return Cancelling.retract(draft, retract);
    } else if (request instanceof LedgerRequest.Seal seal) {
      return Filling.seal(draft, seal);
    } else if (request instanceof LedgerRequest.Unseal) {
      return Retrying.unseal(draft);
    } else if (request instanceof LedgerRequest.Fail fail) {
      JobEnd.fail(draft, fail.reason());
      return new Accepted();
    } else if (request instanceof LedgerRequest.CheckDeadline
        || request instanceof LedgerRequest.Announce) {
      return new Accepted();
    } else if (request instanceof LedgerRequest.Told) {
      return JobEnd.told(draft);
    } else if (request instanceof LedgerRequest.RenewEnd) {
      return JobEnd.renew(draft);
    } else if (request instanceof LedgerRequest.Estimate estimate) {
      draft.state.estimate = estimate.millis();
      return new Accepted();
    } else if (request instanceof LedgerRequest.Suspend suspend) {
      draft.state.suspended = suspend.suspended();
      draft.state.draining = false;
      return new Accepted();
    } else if (request instanceof LedgerRequest.Drain) {
      draft.state.draining = !draft.state.suspended;
      draft.checkDrain();
      return new Accepted();
    } else if (request instanceof LedgerRequest.BuryCancelled bury) {
      return Cancelling.bury(draft, bury);
    } else if (request instanceof LedgerRequest.Cancel cancel) {
      return Cancelling.cancel(draft, cancel);
    } else if (request instanceof LedgerRequest.Discard discard) {
      return Collecting.discard(draft, discard);
    } else if (request instanceof LedgerRequest.Retry retry) {
      return Retrying.retry(draft, retry);
    } else if (request instanceof LedgerRequest.Republished republished) {
      draft.state.republish = draft.state.republish.minusAll(republished.indexes());
      return new Accepted();
    } else if (request instanceof LedgerRequest.Delete) {
      return Recovery.delete(draft);
    } else if (request instanceof LedgerRequest.OfSubmitted submitted) {
      return new Submitting(draft).answer(submitted);
    }
    throw new IllegalStateException("no rule for " + request);
  }

  /** Returns the token of a leader-only request, or 0 for any other request. */
  private static long leaderToken(LedgerRequest request) {
    if (request instanceof LedgerRequest.OpenQueues open) {
      return open.leader();
    }
    return request instanceof LedgerRequest.OfLeader leading ? leading.leader() : 0;
  }

  static NotLeader notLeader(LedgerDraft draft) {
    return new NotLeader(
        draft.state.leader.holder(), Math.max(0, draft.state.leader.until() - draft.now));
  }

  /**
   * The effect of one request.
   *
   * @param state the ledger after the request
   * @param reply the reply to the caller
   * @param offered whether the request has offered an item to other hosts
   */
  public record Applied(LedgerState state, LedgerReply reply, boolean offered) {}
}
