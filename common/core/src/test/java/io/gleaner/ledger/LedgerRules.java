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
    return switch (request) {
      case LedgerRequest.Exchange exchange -> Exchanging.exchange(draft, exchange);
      case LedgerRequest.CommitChunk commit -> Chunks.commit(draft, commit);
      case LedgerRequest.Renew renew -> Workers.renew(draft, renew);
      case LedgerRequest.Release release -> Workers.release(draft, release);
      case LedgerRequest.SeekStraggler seek -> Speculating.seek(draft, seek);
      case LedgerRequest.TakeOffers take -> new Placements(draft).take(take);
      case LedgerRequest.TakeItems take -> new Packing(draft, take).take();
      case LedgerRequest.TakeListed take -> new Schedule(draft).take(take);
      case LedgerRequest.TakeTurn _ -> Pace.takeTurn(draft);
      case LedgerRequest.AddToBacklog add -> new Backlogs(draft).feed(add);
      case LedgerRequest.ReadBacklog _ -> new Backlogs(draft).read();
      case LedgerRequest.AllowGrowth allow -> new Backlogs(draft).allow(allow.growth());
      case LedgerRequest.BuryUnfit bury -> new Backlogs(draft).bury(bury);
      case LedgerRequest.ExpectHosts expect -> new Hosts(draft).expect(expect.more());
      case LedgerRequest.ForgetHosts _ -> new Hosts(draft).forget();
      case LedgerRequest.Register register -> Workers.register(draft, register);
      case LedgerRequest.Leave leave -> Workers.leave(draft, leave);
      case LedgerRequest.Revoke revoke -> Workers.revoke(draft, revoke);
      case LedgerRequest.Excuse excuse -> Refunds.excuse(draft, excuse);
      case LedgerRequest.Open open -> Filling.reopen(draft, open);
      case LedgerRequest.Amend amend -> Filling.amend(draft, amend.spec());
      case LedgerRequest.SetRate rate -> {
        draft.state.spec = draft.state.spec.withStepMicros(rate.stepMicros());
        yield new Accepted();
      }
      case LedgerRequest.Lead lead -> Filling.lead(draft, lead);
      case LedgerRequest.StepDown _ -> {
        draft.state.leader = LedgerState.Leader.NOBODY;
        yield new Accepted();
      }
      case LedgerRequest.Filled filled -> Filling.filled(draft, filled);
      case LedgerRequest.Keep keep -> Filling.keep(draft, keep);
      case LedgerRequest.Reject reject -> Cancelling.reject(draft, reject);
      case LedgerRequest.Retract retract -> Cancelling.retract(draft, retract);
      case LedgerRequest.Seal seal -> Filling.seal(draft, seal);
      case LedgerRequest.Unseal _ -> Retrying.unseal(draft);
      case LedgerRequest.Fail fail -> {
        JobEnd.fail(draft, fail.reason());
        yield new Accepted();
      }
      case LedgerRequest.CheckDeadline _, LedgerRequest.Announce _ -> new Accepted();
      case LedgerRequest.Told _ -> JobEnd.told(draft);
      case LedgerRequest.RenewEnd _ -> JobEnd.renew(draft);
      case LedgerRequest.Estimate estimate -> {
        draft.state.estimate = estimate.millis();
        yield new Accepted();
      }
      case LedgerRequest.Suspend suspend -> {
        draft.state.suspended = suspend.suspended();
        draft.state.draining = false;
        yield new Accepted();
      }
      case LedgerRequest.Drain _ -> {
        draft.state.draining = !draft.state.suspended;
        draft.checkDrain();
        yield new Accepted();
      }
      case LedgerRequest.BuryCancelled bury -> Cancelling.bury(draft, bury);
      case LedgerRequest.Cancel cancel -> Cancelling.cancel(draft, cancel);
      case LedgerRequest.Discard discard -> Collecting.discard(draft, discard);
      case LedgerRequest.Retry retry -> Retrying.retry(draft, retry);
      case LedgerRequest.Republished republished -> {
        draft.state.republish = draft.state.republish.minusAll(republished.indexes());
        yield new Accepted();
      }
      case LedgerRequest.Delete _ -> Recovery.delete(draft);
      case LedgerRequest.OfSubmitted submitted -> new Submitting(draft).answer(submitted);
      default -> throw new IllegalStateException("no rule for " + request);
    };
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
