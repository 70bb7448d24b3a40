package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;

/**
 * Implements backup attempts (--speculate). A worker with a free slot and no waiting items asks the
 * ledger for a straggler, an item that has been running for a long time on another worker. That
 * worker requeues the item's delivery and keeps running it, so that the idle worker can start a
 * second attempt.
 */
final class Stragglers {
  /**
   * Converts this worker's mean item time in nanoseconds to the straggler threshold in
   * milliseconds, which is 1.5 times the mean.
   */
  private static final double THRESHOLD_MILLIS_PER_NANO = 1.5e-6;

  static boolean wanted(WorkerDraft draft) {
    return draft.session.spec() != null && draft.session.spec().speculate();
  }

  /**
   * Asks the ledger for a straggler once the worker has been idle for a short time, and repeats
   * that while it stays idle.
   */
  static void seek(WorkerDraft draft) {
    if (!wanted(draft)) {
      return;
    }
    if (!idle(draft)) {
      draft.assignments.scheduleSeek(MachineState.NEVER);
    } else if (draft.assignments.seekDue() == MachineState.NEVER) {
      draft.assignments.scheduleSeek(draft.now + minWaitMillis(draft));
    }
    if (draft.canSend(LedgerRequest.SeekStraggler.class)
        && draft.due(draft.assignments.seekDue())) {
      long threshold = (long) (THRESHOLD_MILLIS_PER_NANO * draft.workload.prefetch().meanNanos());
      long minAgeMillis = Math.max(retryMillis(draft), threshold);
      draft.send(new LedgerRequest.SeekStraggler(draft.settings.id(), minAgeMillis));
    }
  }

  /**
   * Returns true if the worker has a free slot and nothing to put in it. A worker that has never
   * finished an item does not count as idle, because it cannot judge which items are slow.
   */
  private static boolean idle(WorkerDraft draft) {
    return draft.working()
        && draft.lanes.queueUp()
        && draft.now >= draft.admission.claimsPausedUntil()
        && draft.freeSlots() > 0
        && draft.items.count(Step.WAITING) == 0
        && draft.items.count(Step.CLAIMING) == 0
        && draft.workload.prefetch().meanNanos() >= 0;
  }

  private static long retryMillis(WorkerDraft draft) {
    return draft.shortLeaseMillis() / 15;
  }

  /**
   * Returns the minimum wait before asking for a straggler, which gives the queue time to deliver
   * any remaining items. It is 250 ms with the default lease.
   */
  private static long minWaitMillis(WorkerDraft draft) {
    return draft.shortLeaseMillis() / 60;
  }

  /**
   * Schedules the next search for a straggler. This is needed even if one was found: its holder may
   * have missed the notification, or the delivery may go to another worker.
   */
  static void sought(WorkerDraft draft, LedgerReply.Sought reply) {
    long maxWait = draft.shortLeaseMillis() / 3;
    long wait =
        reply.found() ? retryMillis(draft) : reply.waitMillis() == 0 ? maxWait : reply.waitMillis();
    draft.assignments.scheduleSeek(
        draft.now + Math.min(maxWait, Math.max(minWaitMillis(draft), wait)));
  }

  /**
   * Handles the notification that an idle worker wants to start a backup attempt of an item. If the
   * item runs here, one of its deliveries is requeued. If it is parked here, it is claimed again.
   */
  static void offerForBackup(WorkerDraft draft, long index) {
    InFlightItem item = draft.items.get(index);
    if (item == null || !draft.working()) {
      return;
    }
    if (item.step == Step.PARKED) {
      draft.items.put(item.resetTo(Step.WAITING));
    } else if (item.step == Step.RUNNING
        && item.stop == Stop.NO
        && !item.batch
        && !item.deliveries.isEmpty()) {
      DeliveryId one = item.deliveries.first();
      draft.effect(new WorkerEffect.GiveBack(one));
      draft.items.put(item.withDeliveries(item.deliveries.minus(one)));
    }
  }
}
