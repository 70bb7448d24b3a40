package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Renews leases with heartbeats, and stops handlers whose lease is running out. */
final class Leases {
  /**
   * Returns how long before its lease expires a handler is killed. The margin allows for clock
   * drift and for the time that killing takes.
   */
  static long marginMillis(long leaseMillis) {
    return leaseMillis / 15;
  }

  /** Returns the time from which no handler may start or run under a lease with the given end. */
  static long safeUntil(WorkerDraft draft, long leaseUntil) {
    return leaseUntil - marginMillis(draft.shortLeaseMillis());
  }

  /**
   * Returns the grace period of a handler whose lease is running out: at most a fifth of a lease.
   */
  private static long graceMillis(WorkerDraft draft) {
    return Math.min(draft.settings.graceMillis(), draft.shortLeaseMillis() / 5);
  }

  /**
   * Stops the handlers whose lease is about to expire. This runs at the start of every step,
   * because the worker may have been frozen, and again at the end, for leases that the step has
   * added.
   */
  static void enforce(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.RUNNING)) {
      long killAt = safeUntil(draft, item.leaseUntil);
      long stopAt = killAt - graceMillis(draft);
      if ((draft.due(killAt) || draft.due(stopAt)) && !Pauses.spare(draft, item, stopAt)) {
        draft.admission.leaseRanOut();
        stop(draft, item, Stop.LEASE, draft.now >= killAt);
      }
    }
  }

  /**
   * Asks a handler to stop, or kills it if {@code hard} is true. Does nothing if the handler has
   * already received the same or a stronger signal.
   */
  static void stop(WorkerDraft draft, InFlightItem item, Stop why, boolean hard) {
    boolean alreadyAsked = item.stop != Stop.NO;
    if (alreadyAsked && (item.killed || !hard)) {
      return;
    }
    draft.items.put(
        item.copyWith(each -> {
          each.stop = alreadyAsked ? each.stop : why;
          each.terminatedAt = alreadyAsked ? each.terminatedAt : draft.now;
          each.killed = hard;
        }));
    draft.effect(new WorkerEffect.StopHandler(Objects.requireNonNull(item.grant), hard));
  }

  /**
   * Returns when the next heartbeat is due. A worker without a lease leaves an overloaded ledger to
   * those that have one.
   */
  private static long heartbeatDue(WorkerDraft draft) {
    boolean mayPause =
        draft.heartbeats.isPaused(draft.now)
            && draft.working()
            && !draft.session.regaining()
            && draft.items.values().stream().noneMatch(InFlightItem::held);
    return mayPause
        ? Math.max(draft.heartbeats.dueAt(), draft.heartbeats.pausedUntil())
        : draft.heartbeats.dueAt();
  }

  /** Sends a heartbeat when one is due. */
  static void renew(WorkerDraft draft) {
    if (draft.registered()
        && draft.canSend(LedgerRequest.Renew.class)
        && draft.due(heartbeatDue(draft))) {
      draft.heartbeats.sent(draft.now, intervalMillis(draft));
      draft.send(heartbeat(draft));
    }
  }

  private static long intervalMillis(WorkerDraft draft) {
    long third = draft.shortLeaseMillis() / 3;
    return draft.ended() ? Math.min(third, draft.settings.pollMillis()) : third;
  }

  private static LedgerRequest heartbeat(WorkerDraft draft) {
    List<LedgerRequest.Held> held = new ArrayList<>();
    for (InFlightItem item : draft.items.values()) {
      if (item.held()) {
        boolean live = draft.now < safeUntil(draft, item.leaseUntil);
        held.add(
            new LedgerRequest.Held(
                Objects.requireNonNull(item.grant),
                item.attempt,
                item.batch,
                live,
                Pauses.mayResume(draft, item),
                LeaseExtension.wantedMillis(draft, item)));
      }
    }
    boolean complete =
        !draft.awaits(LedgerRequest.Exchange.class)
            && draft.items.count(Step.RELEASING) == 0
            && draft.session.toResend().isEmpty();
    return new LedgerRequest.Renew(draft.info(), held, complete, draft.session.epoch());
  }

  static void renewed(
      WorkerDraft draft, LedgerRequest.Renew request, LedgerReply.Renewed reply, long sentAt) {
    draft.heartbeats.answered(sentAt, draft.now);
    if (draft.ended() || reply.view().suspended()) {
      // Paused handlers must be killed before a renewed lease would let them continue.
      enforce(draft);
    }
    boolean listedReturnedGrant = false;
    for (int i = 0; i < request.held().size(); i++) {
      LedgerRequest.Held held = request.held().get(i);
      InFlightItem item = draft.items.get(held.grant().index());
      if (item == null || !item.held() || !held.grant().equals(item.grant)) {
        listedReturnedGrant = true;
      } else if (reply.held().get(i)) {
        InFlightItem renewed = item.renewedUntil(sentAt + draft.shortLeaseMillis());
        draft.items.put(
            held.extendMillis() == 0
                ? renewed
                : LeaseExtension.offered(draft, renewed, sentAt + held.extendMillis()));
      } else if (item.step == Step.RUNNING) {
        stop(draft, item, Stop.LEASE, true);
      }
    }
    reply.cancelling().forEach(index -> Cancellation.stop(draft, request, index));
    if (listedReturnedGrant && (draft.ended() || draft.draining())) {
      // The heartbeat listed a grant that the previous request had returned, so the ledger has
      // recorded it again. No worker can exit until another heartbeat corrects that, so send one
      // now.
      draft.heartbeats.scheduleAt(draft.now);
    }
  }
}
