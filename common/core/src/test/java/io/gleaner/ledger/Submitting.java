package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.ABANDONMENT_RESPECTS_THE_LEAD;
import static io.gleaner.ledger.LedgerRule.DELETED_JOBS_STAY_DELETED;
import static io.gleaner.ledger.LedgerRule.DELETION_PREVENTS_RETRIES;
import static io.gleaner.ledger.LedgerRule.DELETION_PREVENTS_THE_LIST;
import static io.gleaner.ledger.LedgerRule.DELETION_PREVENTS_THE_SEAL;
import static io.gleaner.ledger.LedgerRule.ENDS_HAVE_ONE_CLAIM;
import static io.gleaner.ledger.LedgerRule.ENDS_WAIT_FOR_A_CALLBACK;
import static io.gleaner.ledger.LedgerRule.EXPIRY_NAMES_THE_GENERATION;
import static io.gleaner.ledger.LedgerRule.EXPIRY_RESPECTS_THE_LEAD;
import static io.gleaner.ledger.LedgerRule.HANDLED_ENDS_NAME_THE_GENERATION;
import static io.gleaner.ledger.LedgerRule.LEADERS_KEEP_THE_QUEUES;
import static io.gleaner.ledger.LedgerRule.LISTS_ARE_STORED_ONCE;
import static io.gleaner.ledger.LedgerRule.NEW_QUEUES_NEED_THE_LEAD;
import static io.gleaner.ledger.LedgerRule.ONLY_QUIET_ENDS_ARE_CLAIMED;
import static io.gleaner.ledger.LedgerRule.QUEUES_ARE_DELETED_FIRST;
import static io.gleaner.ledger.LedgerRule.RETRIES_NEED_THE_LEAD;
import static io.gleaner.ledger.LedgerRule.SEALED_JOBS_ARE_NOT_ABANDONED;
import static io.gleaner.ledger.LedgerRule.UNFINISHED_ITEMS_KEEP_THE_QUEUES;
import static io.gleaner.ledger.LedgerRule.UNSEALED_JOBS_ARE_HIDDEN;
import static io.gleaner.ledger.Submission.NO_QUEUES;

import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerReply.Absent;
import io.gleaner.ledger.LedgerReply.Accepted;
import io.gleaner.ledger.LedgerReply.Declined;
import io.gleaner.ledger.LedgerState.EndClaim;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/** Handles the requests of submitted Jobs, and the conditions that these add to other requests. */
final class Submitting {
  private final LedgerDraft draft;
  private final LedgerState state;

  Submitting(LedgerDraft draft) {
    this.draft = draft;
    this.state = draft.state;
  }

  /** Answers a submission whose uid is not that of an existing Job. */
  LedgerReply create(LedgerRequest.Submit submit) {
    if (state.present()) {
      return new LedgerReply.Taken(state.spec);
    }
    LedgerState.Tombstone tombstone = state.tombstone;
    if (tombstone != null
        && tombstone.uid().equals(submit.uid())
        && draft.has(DELETED_JOBS_STAY_DELETED)) {
      return new Declined();
    }
    Filling.create(draft, new LedgerRequest.Open(submit.uid(), submit.spec()));
    state.submitted = true;
    state.keepMillis = submit.keepMillis();
    state.parameters = submit.parameters();
    state.callbackUntil = submit.needsCallback() ? draft.now : 0;
    state.leader =
        new LedgerState.Leader(submit.holder(), draft.newToken(), draft.now + submit.leadMillis());
    submit.list().ifPresent(this::store);
    return Filling.opened(draft, true);
  }

  private void store(SmallList list) {
    if (state.total < 0 || !draft.has(LISTS_ARE_STORED_ONCE)) {
      state.hasList = true;
      WorkItem.from(0, list.items()).forEach(it -> new Schedule(draft).add(it.index(), it.body()));
      state.mark = list.items().size();
      state.total = state.mark;
      state.fingerprint = list.fingerprint();
      state.leader = LedgerState.Leader.NOBODY;
      JobEnd.endIfOver(draft);
    }
  }

  /** Returns the reply with which a submitted Job refuses a request that other Jobs accept. */
  Optional<LedgerReply> refusal(LedgerRequest request) {
    if (!state.submitted) {
      return Optional.empty();
    } else if (request instanceof LedgerRequest.Register) {
      return when(isHidden() && draft.has(UNSEALED_JOBS_ARE_HIDDEN), new Absent(null));
    } else if (request instanceof LedgerRequest.Submit) {
      return when(state.deleting && draft.has(DELETION_PREVENTS_THE_LIST), new Declined());
    } else if (request instanceof LedgerRequest.Seal) {
      return when(state.deleting && draft.has(DELETION_PREVENTS_THE_SEAL), new Absent(null));
    } else if (request instanceof LedgerRequest.Delete) {
      boolean hasQueues = state.queues != NO_QUEUES || !state.retiredQueues.isEmpty();
      return when(
          !state.deleting || (hasQueues && draft.has(QUEUES_ARE_DELETED_FIRST)), new Declined());
    } else if (request instanceof LedgerRequest.Retry retry) {
      if (retry.leader() != 0 && !hasLeader() && draft.has(RETRIES_NEED_THE_LEAD)) {
        return Optional.of(LedgerRules.notLeader(draft));
      }
      boolean isBarred = state.deleting && draft.has(DELETION_PREVENTS_RETRIES);
      boolean lacksQueues = state.queues == NO_QUEUES && !state.hasList;
      return when(retry.leader() == 0 || isBarred || lacksQueues, new Declined());
    }
    return Optional.empty();
  }

  private static Optional<LedgerReply> when(boolean refused, LedgerReply reply) {
    return refused ? Optional.of(reply) : Optional.empty();
  }

  LedgerReply answer(LedgerRequest.OfSubmitted request) {
    if (request instanceof LedgerRequest.Submit submit) {
      submit.list().ifPresent(this::store);
      return Filling.opened(draft, false);
    }
    return state.submitted && accepts(request) ? new Accepted() : new Declined();
  }

  private boolean accepts(LedgerRequest.OfSubmitted request) {
    return switch (request) {
      case LedgerRequest.Fingerprint given -> {
        state.fingerprint = given.fingerprint();
        yield true;
      }
      case LedgerRequest.OfferCallback offer -> {
        state.callbackUntil = Math.max(state.callbackUntil, draft.now + offer.millis());
        yield true;
      }
      case LedgerRequest.ClaimEnd claim -> claimEnd(claim);
      case LedgerRequest.PostponeEnd postpone -> postponeEnd(postpone);
      case LedgerRequest.EndHandled handled -> endHandled(handled.generation());
      case LedgerRequest.OpenQueues _ -> openQueues();
      case LedgerRequest.RetireQueues _ -> retireQueues();
      case LedgerRequest.QueuesDeleted deleted -> {
        state.retiredQueues = state.retiredQueues.minusAll(List.of(deleted.queues()));
        yield true;
      }
      case LedgerRequest.BeginDeletion deletion -> beginDeletion(deletion);
      default -> throw new IllegalStateException("no rule for " + request);
    };
  }

  private boolean claimEnd(LedgerRequest.ClaimEnd claim) {
    EndClaim before = currentClaim();
    boolean isDue =
        claim.generation() == state.generation && state.told != state.generation && !isHidden();
    boolean isFree =
        (draft.now >= before.until() || !draft.has(ENDS_HAVE_ONE_CLAIM))
            && (draft.quiescent() || !draft.has(ONLY_QUIET_ENDS_ARE_CLAIMED));
    boolean isAble =
        claim.hasCallback() || state.callbackUntil == 0 || !draft.has(ENDS_WAIT_FOR_A_CALLBACK);
    boolean renews = before.holder().equals(claim.holder());
    if (!isDue || !((isFree && isAble) || renews)) {
      return false;
    }
    state.endClaim =
        new EndClaim(
            state.generation,
            claim.holder(),
            renews ? before.since() : draft.now,
            draft.now + claim.millis(),
            before.failures(),
            before.error());
    return true;
  }

  private boolean postponeEnd(LedgerRequest.PostponeEnd postpone) {
    EndClaim before = currentClaim();
    if (postpone.generation() != state.generation || !before.holder().equals(postpone.holder())) {
      return false;
    }
    state.endClaim =
        new EndClaim(
            state.generation,
            "",
            0,
            draft.now + postpone.millis(),
            before.failures() + 1,
            postpone.error());
    return true;
  }

  private boolean endHandled(long generation) {
    boolean isStale = generation != state.generation && draft.has(HANDLED_ENDS_NAME_THE_GENERATION);
    if (isStale || !state.phase.terminal()) {
      return false;
    }
    state.told = state.generation;
    return true;
  }

  private boolean openQueues() {
    if (state.deleting || (!hasLeader() && draft.has(NEW_QUEUES_NEED_THE_LEAD))) {
      return false;
    }
    if (state.queues == NO_QUEUES && !state.hasList) {
      state.queues = draft.newToken();
    }
    return true;
  }

  private boolean retireQueues() {
    if (state.queues == NO_QUEUES || !(state.deleting || hasNoUseForQueues())) {
      return false;
    }
    state.retiredQueues = state.retiredQueues.plus(state.queues);
    state.queues = NO_QUEUES;
    return true;
  }

  private boolean hasNoUseForQueues() {
    boolean isFinished =
        state.done.size() + state.dead.size() == state.total && state.republish.isEmpty();
    return (isFinished || !draft.has(UNFINISHED_ITEMS_KEEP_THE_QUEUES))
        && draft.quiescent()
        && state.workers.keySet().stream().noneMatch(draft::live)
        && !(mayHaveLeader() && draft.has(LEADERS_KEEP_THE_QUEUES));
  }

  private boolean beginDeletion(LedgerRequest.BeginDeletion deletion) {
    boolean allowed =
        switch (deletion.cause()) {
          case REQUESTED -> true;
          case ABANDONED ->
              (state.total < 0 || !draft.has(SEALED_JOBS_ARE_NOT_ABANDONED))
                  && !(mayHaveLeader() && draft.has(ABANDONMENT_RESPECTS_THE_LEAD));
          case EXPIRED ->
              (deletion.generation() == state.generation || !draft.has(EXPIRY_NAMES_THE_GENERATION))
                  && state.told == state.generation
                  && !(hasLeader() && draft.has(EXPIRY_RESPECTS_THE_LEAD));
        };
    if (!allowed || state.deleting) {
      return false;
    }
    JobEnd.fail(draft, JobView.CANCELLED);
    state.deleting = true;
    state.suspended = false;
    return true;
  }

  /** Returns the part of the summary that only a submitted Job has. */
  Optional<Submission> describe() {
    LongSummaryStatistics delays = new Schedule(draft).delays();
    EndClaim claim = currentClaim();
    return state.submitted
        ? Optional.of(
            new Submission(
                state.queues,
                state.retiredQueues,
                state.deleting,
                state.keepMillis,
                state.republish.size(),
                state.hasList,
                delays.getCount(),
                delays.getCount() == 0 ? 0 : delays.getMin(),
                new Submission.End(
                    state.callbackUntil,
                    claim.since(),
                    claim.until(),
                    claim.failures(),
                    claim.error())))
        : Optional.empty();
  }

  private EndClaim currentClaim() {
    return state.endClaim.generation() == state.generation ? state.endClaim : EndClaim.NONE;
  }

  private boolean isHidden() {
    return state.total < 0 || state.deleting;
  }

  private boolean hasLeader() {
    return draft.now < state.leader.until();
  }

  /** A restart of Redis ends the lead, so its holder gets the time of settling to take it again. */
  private boolean mayHaveLeader() {
    return hasLeader() || draft.settling();
  }
}
