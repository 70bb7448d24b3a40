package io.gleaner.worker.state;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;

/**
 * The state machine that decides what a worker does: consume, claim, run, renew, commit,
 * acknowledge and exit. It is a pure function of the state, the events and the time, which is given
 * in milliseconds of the process's monotonic clock. The runtime performs the resulting effects and
 * feeds their results back as events.
 */
public record WorkerMachine(WorkerSettings settings) {
  /**
   * Applies the events in order, and returns the new state and the effects to perform. The given
   * state is not modified.
   */
  public Next next(WorkerState state, List<WorkerEvent> events, long now) {
    WorkerDraft draft = new WorkerDraft(state, settings, now);
    if (!draft.state.exited) {
      Leases.enforce(draft);
      for (WorkerEvent event : events) {
        // Ignore events after the exit, because a heartbeat would register the worker again.
        if (!draft.state.exited) {
          handle(draft, event);
        }
      }
      draft.wakeAt = WorkerState.NEVER;
      if (!draft.state.exited) {
        settle(draft);
      }
    }
    long wakeAt = draft.state.exited ? WorkerState.NEVER : draft.wakeAt;
    return new Next(draft.state, draft.effects, wakeAt);
  }

  /** Returns the status that a worker in the given state reports to the ledger. */
  public WorkerInfo describe(WorkerState state) {
    return new WorkerDraft(state, settings, 0).info();
  }

  private static void settle(WorkerDraft draft) {
    register(draft);
    WaitingItems.wakeParked(draft);
    Acknowledgements.detectSlowBarrier(draft);
    Resizing.settle(draft);
    AllocationRules.enforce(draft);
    Shutdown.windDown(draft);
    AllocationRules.warn(draft);
    Cancellation.killAfterGrace(draft);
    WaitingItems.holdBack(draft);
    WaitingItems.withdrawStalled(draft);
    Unpacking.splitSlow(draft);
    Shutdown.sendReleases(draft);
    if (draft.usesBacklog()) {
      Unpacking.unpackWaiting(draft);
      Reservations.release(draft);
      Exchanges.exchange(draft);
      Reservations.take(draft);
    } else {
      HostSteering.takeOffers(draft);
      Exchanges.exchange(draft);
      WaitingItems.giveBackSurplus(draft);
      Stragglers.seek(draft);
    }
    LaneCredit.adjust(draft);
    Leases.renew(draft);
    Leases.enforce(draft);
    Shutdown.exitWhenDone(draft);
    Acknowledgements.requestBarrier(draft);
  }

  private static void register(WorkerDraft draft) {
    if (!draft.registered()
        && draft.canSend(LedgerRequest.Register.class)
        && !draft.stopping()
        && draft.state.failure == null
        && draft.due(draft.state.renewDue)) {
      draft.state.renewDue = draft.now + draft.settings.pollMillis();
      draft.send(new LedgerRequest.Register(draft.info()));
    }
  }

  private static void handle(WorkerDraft draft, WorkerEvent event) {
    if (event instanceof WorkerEvent.Answered answered) {
      answered(draft, answered.request(), answered.reply(), answered.sentAt());
    } else if (event instanceof WorkerEvent.OfQueue queueEvent) {
      QueueEvents.apply(draft, queueEvent.event());
    } else if (event instanceof WorkerEvent.HandlerEnded ended) {
      InFlightItem item = draft.items.get(ended.grant(), Step.RUNNING);
      if (item != null) {
        long bytes = item.work.body().size() + ended.outcome().size();
        draft.ran(1, ended.tookMicros(), bytes);
        AllocationRules.handlerEnded(draft, item, ended.outcome());
        Shutdown.handlerEnded(draft, item, ended.outcome());
      }
    } else if (event instanceof WorkerEvent.ChunkEnded ended) {
      InFlightItem chunk = draft.items.get(ended.chunk(), Step.RUNNING);
      if (chunk != null) {
        int items = ended.outcomes().size() + (ended.running() ? 1 : 0);
        draft.ran(Math.max(1, items), ended.tookMicros(), chunk.work.body().size());
        Unpacking.ended(draft, chunk, ended.outcomes(), ended.running());
      }
    } else if (event instanceof WorkerEvent.HandlerNotStarted not) {
      InFlightItem item = draft.items.get(not.grant(), Step.RUNNING);
      if (item != null) {
        Shutdown.release(draft, item, false);
      }
    } else if (event instanceof WorkerEvent.HandlerUnusable unusable) {
      draft.refuse(unusable.why());
    } else if (event instanceof WorkerEvent.BarrierPassed passed) {
      LeaseExtension.barrierPassed(draft, passed.number());
      Acknowledgements.passed(draft, passed.number());
    } else if (event instanceof WorkerEvent.BarrierBroken) {
      LeaseExtension.barrierBroken(draft);
      Acknowledgements.broken(draft);
    } else if (event instanceof WorkerEvent.JobChanged) {
      draft.state.turnAt = 0;
      draft.state.hostPausedUntil = 0;
      draft.state.renewDue = Leases.AT_ONCE;
      WaitingItems.wakeFinders(draft);
    } else if (event instanceof WorkerEvent.Freed freed) {
      WaitingItems.freed(draft, freed.index());
    } else if (event instanceof WorkerEvent.Offered) {
      draft.state.offersAnnounced = true;
    } else if (event instanceof WorkerEvent.Straggler straggler) {
      Stragglers.offerForBackup(draft, straggler.index());
    } else if (event instanceof WorkerEvent.Unanswered) {
      draft.answered(LedgerRequest.Renew.class);
      draft.state.renewDue = draft.now;
    } else if (event instanceof WorkerEvent.ClaimsPaused paused) {
      draft.state.claimsPausedUntil = paused.until();

    } else if (event instanceof WorkerEvent.Orphaned run) {
      draft.state.orphaned = run.orphaned();
    } else if (event instanceof WorkerEvent.Resized resized) {
      Resizing.resize(draft, resized.slots());
    } else if (event instanceof WorkerEvent.Sized sized) {
      draft.state.size = sized.size();
    } else if (event instanceof WorkerEvent.Limited limited) {
      draft.state.allocation =
          AllocationState.begin(limited.limits(), draft.settings.graceMillis(), draft.now);
    } else if (event instanceof WorkerEvent.StopAsked stop) {
      AllocationRules.stopAsked(draft);
      draft.state.stopBy = Math.min(draft.state.stopBy, draft.now + stop.drainMillis());
    }
  }

  private static void answered(
      WorkerDraft draft, LedgerRequest request, LedgerReply reply, long sentAt) {
    if (reply instanceof LedgerReply.Restarted) {
      restarted(draft, request);
      return;
    }
    if (reply instanceof LedgerReply.Absent absent) {
      absent(draft, absent.verdict());
      return;
    }
    draft.answered(request.getClass());
    if (reply instanceof LedgerReply.Registered registered) {
      draft.state.uid = registered.uid();
      draft.state.spec = registered.spec();
      draft.state.epoch = registered.view().epoch();
      draft.state.regaining = false;
      draft.state.renewDue = draft.now + registered.spec().shortLeaseMillis() / 3;
      updateView(draft, registered.view());
    } else if (reply instanceof LedgerReply.Exchanged exchanged
        && request instanceof LedgerRequest.Exchange exchange) {
      updateView(draft, exchanged.view());
      Exchanges.exchanged(draft, exchange, exchanged, sentAt);
    } else if (reply instanceof LedgerReply.Exchanged exchanged
        && request instanceof LedgerRequest.CommitChunk commit) {
      updateView(draft, exchanged.view());
      Unpacking.committed(draft, commit, exchanged);
    } else if (reply instanceof LedgerReply.Renewed renewed
        && request instanceof LedgerRequest.Renew renew) {
      updateView(draft, renewed.view());
      Leases.renewed(draft, renew, renewed, sentAt);
      if (renew.epoch() == draft.state.epoch) {
        draft.state.regaining = false;
        draft.state.toResend.forEach(draft::send);
        draft.state.toResend = TreePVector.empty();
      }
    } else if (reply instanceof LedgerReply.Released released
        && request instanceof LedgerRequest.Release release) {
      updateView(draft, released.view());
      Shutdown.released(draft, release);
    } else if (reply instanceof LedgerReply.Offers offers) {
      HostSteering.taken(draft, offers);
    } else if (reply instanceof LedgerReply.Assigned assigned) {
      Reservations.assigned(draft, assigned);
    } else if (reply instanceof LedgerReply.Sought sought) {
      updateView(draft, sought.view());
      Stragglers.sought(draft, sought);
    } else if (reply instanceof LedgerReply.Left left) {
      updateView(draft, left.view());
      Shutdown.left(draft, left.view());
    } else if (reply instanceof LedgerReply.NotQuiescent not) {
      updateView(draft, not.view());
      draft.state.endBarrier = 0;
    } else if (reply instanceof LedgerReply.Recovered recovered) {
      draft.state.epoch = recovered.epoch();
      draft.state.renewDue = draft.now;
    } else {
      throw new IllegalStateException("unexpected reply to " + request + ": " + reply);
    }
  }

  private static void updateView(WorkerDraft draft, JobView view) {
    draft.state.view = view;
    if (view.epoch() != draft.state.epoch) {
      // Redis restarted or the Job was reopened, so an earlier barrier does not make the Job's
      // current end durable.
      draft.state.endBarrier = 0;
      draft.state.regaining = true;
      draft.state.renewDue = draft.now;
    }
    draft.state.epoch = view.epoch();
    if (view.suspended() && !view.phase().terminal()) {
      draft.state.stopBy = Math.min(draft.state.stopBy, draft.now);
    }
    if (!view.phase().terminal()) {
      draft.state.endBarrier = 0;
    } else if (!view.quiescent()) {
      draft.state.renewDue =
          Math.min(draft.state.renewDue, draft.now + draft.settings.pollMillis());
    }
  }

  /**
   * Handles the reply that Redis has restarted by asking the ledger to recover. Exchanges, chunk
   * commits and releases are sent again once a heartbeat has regained the worker's leases.
   */
  private static void restarted(WorkerDraft draft, LedgerRequest request) {
    draft.state.regaining = true;
    if (request instanceof LedgerRequest.OfHolder ofHolder) {
      draft.state.toResend = draft.state.toResend.plus(ofHolder);
    } else {
      draft.answered(request.getClass());
      draft.state.endBarrier = 0;
    }
    if (!draft.awaits(LedgerRequest.Recover.class)) {
      draft.send(new LedgerRequest.Recover(false));
    }
  }

  private static void absent(WorkerDraft draft, @Nullable JobView verdict) {
    draft.answered(LedgerRequest.Register.class);
    draft.answered(LedgerRequest.Recover.class);
    boolean jobExisted = draft.registered() || !draft.settings.uid().isEmpty();
    if (jobExisted && draft.state.failure == null) {
      draft.state.failure = afterDeletion(verdict);
    }
  }

  private static WorkerEffect.Exit afterDeletion(@Nullable JobView verdict) {
    if (verdict == null || !verdict.phase().terminal()) {
      return new WorkerEffect.Exit(
          ExitCode.ERROR,
          "The Job's ledger is gone from Redis, or now belongs to another Job with the same name, so the worker cannot tell which items are done. It has acknowledged no items since. Check whether Redis was flushed or replaced.");
    }
    return verdict.phase() == Phase.COMPLETE
        ? new WorkerEffect.Exit(ExitCode.COMPLETE, "The Job completed and has been deleted.")
        : new WorkerEffect.Exit(
            ExitCode.JOB_FAILED, "The Job failed and has been deleted: " + verdict.reason() + ".");
  }

  /**
   * The result of one step: the new state, the effects to perform in order, and the latest time for
   * the next step.
   */
  public record Next(WorkerState state, List<WorkerEffect> effects, long wakeAt) {}
}
