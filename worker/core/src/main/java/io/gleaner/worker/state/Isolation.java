package io.gleaner.worker.state;

import io.gleaner.ledger.JobView;
import io.gleaner.worker.state.InFlightItem.Step;
import org.jspecify.annotations.Nullable;

/**
 * Runs an item that may be crashing workers on its own, so that another crash can be blamed on that
 * item. The worker claims nothing else, lets its running items finish, and returns all other
 * deliveries to the queue.
 */
final class Isolation {
  /** What the workers of other Jobs do in the same process, which the item would crash too. */
  enum Neighbours {
    NONE,
    BUSY,
    IDLE
  }

  private Isolation() {}

  /** Returns true if the neighbours are to run nothing. A Job that starts nothing can wait. */
  static boolean needsIdleNeighbours(MachineState state) {
    JobView view = state.session.view();
    boolean startsNothing = view != null && (view.paused() || view.draining());
    return state.items.hasExclusive()
        && (state.admission.neighbours() == Neighbours.IDLE || !startsNothing);
  }

  /**
   * Marks an item as isolated and makes it wait until the worker runs nothing else. A heartbeat
   * reports that at once, so that the run can tell the user.
   */
  static void begin(WorkerDraft draft, InFlightItem item) {
    draft.heartbeats.scheduleAtOnce();
    draft.putOrDrop(item.waiting(item.bodyWanted, true).copyWith(each -> each.isolated = true));
  }

  /** Returns true if nothing runs, every outcome has been sent, and --max-items allows one more. */
  static boolean isClear(WorkerDraft draft) {
    InFlightItems items = draft.items;
    return items.count(Step.RUNNING) + items.count(Step.CLAIMING) + items.count(Step.ENDED) == 0
        && draft.admission.neighbours() != Neighbours.BUSY
        && draft.slots() > 0
        && !draft.hostPaused()
        && draft.remainingItems() > items.count(Step.COMMITTING);
  }

  /** Returns the one isolated item that the worker keeps waiting, or null if there is none. */
  static @Nullable InFlightItem next(WorkerDraft draft) {
    if (!draft.items.hasExclusive() || draft.slots() == 0 || draft.hostPaused()) {
      return null;
    }
    InFlightItem next = null;
    for (InFlightItem item : draft.items.values()) {
      if (item.excludesOthers() && item.step != Step.WAITING) {
        // An isolated item is already being claimed or run. Keep no other: another worker may reach
        // them sooner.
        return null;
      }
      next = next == null && item.excludesOthers() ? item : next;
    }
    return next;
  }
}
