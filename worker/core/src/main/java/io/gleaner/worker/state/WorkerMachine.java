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
  public Next next(MachineState state, List<WorkerEvent> events, long now) {
    WorkerDraft draft = new WorkerDraft(state, settings, now);
    if (!draft.lifetime.exited()) {
      Leases.enforce(draft);
      for (WorkerEvent event : events) {
        // Ignore events after the exit, because a heartbeat would register the worker again.
        if (!draft.lifetime.exited()) {
          handle(draft, event);
        }
      }
      draft.wakeAt = MachineState.NEVER;
      if (!draft.lifetime.exited()) {
        settle(draft);
      }
    }
    long wakeAt = draft.lifetime.exited() ? MachineState.NEVER : draft.wakeAt;
    return new Next(draft.state, draft.effects, wakeAt);
  }

  /** Returns the status that a worker in the given state reports to the ledger. */
  public WorkerInfo describe(MachineState state) {
    return new WorkerDraft(state, settings, 0).info();
  }

  /**
   * Applies the rules that hold in every step. Each runs once, and sees only what the rules before
   * it have changed in the draft, so their order matters.
   */
  private static void settle(WorkerDraft draft) {
    // First bring the state up to the present, so that the later rules see the items whose wait is
    // over, and the current number of slots.
    register(draft);
    WaitingItems.wakeParked(draft);
    OpenedChunks.close(draft);
    Acknowledgements.detectSlowBarrier(draft);
    Resizing.settle(draft);

    // Decide whether to stop before anything is committed or claimed. Otherwise a failure that a
    // signal has caused would be committed as the item's own, and a leaving worker would claim
    // more.
    // The warning follows the wind-down, which withdraws the items that have not started.
    if (draft.lifetime.commandsSignalled()) {
      Shutdown.treatFailuresAsStopped(draft);
    }
    AllocationRules.enforce(draft);
    Shutdown.windDown(draft);
    AllocationRules.warn(draft);
    Cancellation.killAfterGrace(draft);

    // Take back what must not start here. The events and the rules so far have only collected the
    // grants to release, so that one request for each kind covers them all.
    Controls.takeBackUnstarted(draft);
    WaitingItems.withdrawStalled(draft);
    RunningChunks.review(draft);
    Shutdown.sendReleases(draft);

    // The exchange commits outcomes and claims items. The rules before it prepare what it may
    // claim.
    // Those after it deal with what is left: items that have found no slot, or slots without items.
    if (draft.usesBacklog()) {
      Unpacking.unpackWaiting(draft);
      Reservations.release(draft);
      Exchanges.exchange(draft);
      Reservations.take(draft);
    } else {
      HostSteering.takeOffers(draft);
      ParkingRoom.retryEarly(draft);
      Exchanges.exchange(draft);
      Spares.expire(draft);
      WaitingItems.giveBackSurplus(draft);
      Stragglers.seek(draft);
    }

    // Only now is it known which items the worker keeps. The queue's credit and the heartbeat
    // depend
    // on that, and the leases that this step has added need their deadlines.
    LaneCredit.adjust(draft);
    Leases.renew(draft);
    Leases.enforce(draft);

    // Held slots go on only after the withdrawals above, or they would start the withdrawn items.
    // The barrier comes last, because an exit may have just asked for one that covers the Job's
    // end.
    Controls.releaseSlots(draft);
    Shutdown.exitWhenDone(draft);
    Acknowledgements.requestBarrier(draft);
  }

  private static void register(WorkerDraft draft) {
    if (!draft.registered()
        && draft.canSend(LedgerRequest.Register.class)
        && !draft.stopping()
        && draft.lifetime.failure() == null
        && draft.due(draft.heartbeats.dueAt())) {
      draft.heartbeats.scheduleAt(draft.now + draft.settings.pollMillis());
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
        if (!ExitRules.stopsOtherItems(draft.exitRules(), ended.outcome())) {
          draft.ran(1, ended.tookMicros(), item.work.body().size() + ended.outcome().size());
        }
        AllocationRules.handlerEnded(draft, item, ended.outcome());
        Shutdown.handlerEnded(draft, item, ended.outcome());
      }
    } else if (event instanceof WorkerEvent.ChunkAdvanced advanced) {
      RunningChunks.advanced(draft, advanced);
    } else if (event instanceof WorkerEvent.ChunkLingers lingers) {
      RunningChunks.lingers(draft, lingers.chunk());
    } else if (event instanceof WorkerEvent.ChunkEnded ended) {
      RunningChunks.ended(draft, ended);
    } else if (event instanceof WorkerEvent.HandlerNotStarted not) {
      InFlightItem item = draft.items.get(not.grant(), Step.RUNNING);
      if (item != null) {
        Shutdown.release(draft, item, false);
      }
    } else if (event instanceof WorkerEvent.SlotsHeld) {
      draft.admission.addHold();
    } else if (event instanceof WorkerEvent.HandlerUnusable unusable) {
      draft.lifetime.refuse(unusable.why(), draft.now);
    } else if (event instanceof WorkerEvent.BarrierPassed passed) {
      LeaseExtension.barrierPassed(draft, passed.number());
      Acknowledgements.passed(draft, passed.number());
    } else if (event instanceof WorkerEvent.BarrierBroken) {
      LeaseExtension.barrierBroken(draft);
      Acknowledgements.broken(draft);
    } else if (event instanceof WorkerEvent.JobChanged) {
      draft.admission.jobChanged();
      JobView view = draft.session.view();
      if (view == null || !view.isOver()) {
        // Otherwise the worker is leaving, and the reply to that shows any change.
        draft.heartbeats.scheduleAtOnce();
      }
      WaitingItems.wakeFinders(draft);
    } else if (event instanceof WorkerEvent.Freed freed) {
      WaitingItems.freed(draft, freed.index());
    } else if (event instanceof WorkerEvent.Offered) {
      draft.assignments.announceOffers();
    } else if (event instanceof WorkerEvent.Straggler straggler) {
      Stragglers.offerForBackup(draft, straggler.index());
    } else if (event instanceof WorkerEvent.Unanswered) {
      draft.session.answered(LedgerRequest.Renew.class);
      draft.heartbeats.scheduleAt(draft.now);
    } else if (event instanceof WorkerEvent.ClaimsPaused paused) {
      draft.admission.pauseClaims(paused.until());
    } else if (event instanceof WorkerEvent.DistanceMeasured measured) {
      draft.distance.measured(measured.roundTripMillis());
      Spares.fit(draft);
    } else if (event instanceof WorkerEvent.Orphaned run) {
      draft.admission.setOrphaned(run.orphaned());
    } else if (event instanceof WorkerEvent.NeighboursChanged neighbours) {
      draft.admission.setNeighbours(
          neighbours.busy() ? Isolation.Neighbours.BUSY : Isolation.Neighbours.IDLE);
    } else if (event instanceof WorkerEvent.Resized resized) {
      Resizing.resize(draft, resized.slots());
    } else if (event instanceof WorkerEvent.Sized sized) {
      draft.assignments.useBacklog(sized.size());
    } else if (event instanceof WorkerEvent.Limited limited) {
      draft.lifetime.updateAllocation(
          AllocationState.begin(limited.limits(), draft.settings.graceMillis(), draft.now));
    } else if (event instanceof WorkerEvent.TimeLeft left) {
      AllocationRules.timeLeft(draft, left.millis());
    } else if (event instanceof WorkerEvent.Overslept overslept) {
      AllocationRules.overslept(draft, overslept.millis());
    } else if (event instanceof WorkerEvent.Handover handover) {
      AllocationRules.handover(draft, handover.underWay());
    } else if (event instanceof WorkerEvent.StopAsked stop) {
      AllocationRules.stopAsked(draft);
      draft.lifetime.stopBy(draft.now + stop.drainMillis());
    } else if (event instanceof WorkerEvent.CommandsSignalled signalled) {
      draft.lifetime.noteCommandsSignalled();
      handle(draft, new WorkerEvent.StopAsked(signalled.drainMillis()));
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
    draft.session.answered(request.getClass());
    switch (reply) {
      case LedgerReply.Registered registered -> {
        draft.session.registered(registered.uid(), registered.spec(), registered.view().epoch());
        draft.effect(new WorkerEffect.ApplySettings(registered.spec()));
        draft.heartbeats.scheduleAt(draft.now + registered.spec().shortLeaseMillis() / 3);
        updateView(draft, registered.view());
      }
      case LedgerReply.Exchanged exchanged
          when request instanceof LedgerRequest.Exchange exchange -> {
        updateView(draft, exchanged.view());
        Exchanges.exchanged(draft, exchange, exchanged, sentAt);
      }
      case LedgerReply.Exchanged exchanged
          when request instanceof LedgerRequest.CommitChunk commit -> {
        updateView(draft, exchanged.view());
        RunningChunks.committed(draft, commit, exchanged);
      }
      case LedgerReply.Renewed renewed when request instanceof LedgerRequest.Renew renew -> {
        updateView(draft, renewed.view());
        Controls.updateSpec(draft, renewed.spec());
        Leases.renewed(draft, renew, renewed, sentAt);
        if (renew.epoch() == draft.session.epoch()) {
          draft.session.regained().forEach(draft::send);
        }
      }
      case LedgerReply.Released released when request instanceof LedgerRequest.Release release -> {
        updateView(draft, released.view());
        Shutdown.released(draft, release);
      }
      case LedgerReply.Offers offers -> HostSteering.taken(draft, offers);
      case LedgerReply.Assigned assigned -> Reservations.assigned(draft, assigned);
      case LedgerReply.Sought sought -> {
        updateView(draft, sought.view());
        Stragglers.sought(draft, sought);
      }
      case LedgerReply.Left left -> {
        updateView(draft, left.view());
        Shutdown.left(draft, left.view());
      }
      case LedgerReply.NotQuiescent not -> {
        updateView(draft, not.view());
        draft.barriers.forgetEnd();
      }
      case LedgerReply.Recovered recovered -> {
        draft.session.recovered(recovered.epoch());
        draft.heartbeats.scheduleAt(draft.now);
      }
      default -> throw new IllegalStateException("unexpected reply to " + request + ": " + reply);
    }
  }

  private static void updateView(WorkerDraft draft, JobView view) {
    if (draft.session.updateView(view)) {
      // Redis restarted or the Job was reopened, so an earlier barrier does not make the Job's
      // current end durable.
      draft.barriers.forgetEnd();
      draft.heartbeats.scheduleAt(draft.now);
    }
    if (view.suspended() && !view.phase().terminal()) {
      draft.lifetime.stopBy(draft.now);
    }
    if (!view.phase().terminal()) {
      draft.barriers.forgetEnd();
    } else if (!view.quiescent()) {
      draft.heartbeats.scheduleBy(draft.now + draft.settings.pollMillis());
    }
  }

  /**
   * Handles the reply that Redis has restarted by asking the ledger to recover. Exchanges, chunk
   * commits and releases are sent again once a heartbeat has regained the worker's leases.
   */
  private static void restarted(WorkerDraft draft, LedgerRequest request) {
    draft.session.restarted();
    if (request instanceof LedgerRequest.OfHolder ofHolder) {
      draft.session.holdBack(ofHolder);
    } else {
      draft.session.answered(request.getClass());
      draft.barriers.forgetEnd();
    }
    if (!draft.awaits(LedgerRequest.Recover.class)) {
      draft.send(new LedgerRequest.Recover(false));
    }
  }

  private static void absent(WorkerDraft draft, @Nullable JobView verdict) {
    draft.session.answered(LedgerRequest.Register.class);
    draft.session.answered(LedgerRequest.Recover.class);
    boolean jobExisted = draft.registered() || !draft.settings.uid().isEmpty();
    if (jobExisted) {
      draft.lifetime.fail(afterDeletion(verdict));
    }
  }

  private static WorkerEffect.Exit afterDeletion(@Nullable JobView verdict) {
    if (verdict == null || !verdict.phase().terminal()) {
      return verdict == null ? WorkerEffect.Exit.JOB_GONE : WorkerEffect.Exit.JOB_DELETED;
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
  public record Next(MachineState state, List<WorkerEffect> effects, long wakeAt) {}
}
