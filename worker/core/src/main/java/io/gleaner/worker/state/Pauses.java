package io.gleaner.worker.state;

import io.gleaner.ledger.JobView;
import io.gleaner.worker.state.InFlightItem.Stop;
import io.gleaner.worker.state.LeaseTerms.Expiry;

/**
 * Lets items survive a pause of a local run or its machine, or the suspension of a Slurm job,
 * however long. An expired lease can still be renewed as long as nobody has taken the item over.
 */
final class Pauses {
  private Pauses() {}

  /** Returns whether this worker's handlers can outlast the expiry of their leases. */
  static boolean apply(WorkerDraft draft) {
    return draft.settings.leases().expiry() != Expiry.STOP;
  }

  /**
   * Returns whether an item may go on after its lease has expired. The end and the suspension of a
   * Job do not wait for an expired lease, so nothing may go on after them.
   */
  static boolean mayResume(WorkerDraft draft, InFlightItem item) {
    JobView view = draft.session.view();
    return apply(draft) && !item.killed && !draft.ended() && (view == null || !view.suspended());
  }

  /** Decides whether to spare a handler that was due to be stopped at {@code stopAt}. */
  static boolean spare(WorkerDraft draft, InFlightItem item, long stopAt) {
    if (!mayResume(draft, item)) {
      return false;
    }
    if (draft.settings.leases().expiry() == Expiry.PAUSE) {
      return true;
    }
    // Commands are paused meanwhile, so their worker may take the time to reconnect.
    long toReconnect = draft.settings.leases().pausesCommands() ? 2 * draft.shortLeaseMillis() : 0;
    if (item.reprievedUntil > stopAt) {
      return !draft.due(item.reprievedUntil + toReconnect);
    }
    // A worker that was running would have come here on time.
    if (item.stop != Stop.NO
        || draft.now - stopAt <= Leases.marginMillis(draft.shortLeaseMillis()) / 4) {
      return false;
    }
    long until = draft.now + draft.shortLeaseMillis() / 5;
    draft.items.put(item.copyWith(each -> each.reprievedUntil = until));
    return !draft.due(until + toReconnect);
  }
}
