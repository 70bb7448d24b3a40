package io.gleaner.worker.state;

import io.gleaner.worker.state.InFlightItem.Step;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a worker from holding grants that its memory does not let it start, when all items state
 * the same memory. That amount is one share, and an item that has run out of memory takes several.
 * A grant that waited in a slot would be kept from idle workers, and would later start regardless
 * of the rate limit.
 */
final class MemoryShares {

  /** A claim that only checks on an item uses up a start of a rate limit, so it must be rare. */
  private static final int STARTS_PER_CHECK = 20;

  private MemoryShares() {}

  /**
   * Returns the shares beyond the first that an item takes after running out of memory this often.
   */
  static int extra(WorkerDraft draft, int outOfMemory) {
    return (int)
        Math.max(0, Math.min(Math.scalb(1.0, outOfMemory), draft.settings.memoryShares()) - 1);
  }

  /** Returns whether an item that has just been granted can start beside the running ones. */
  static boolean fits(WorkerDraft draft, InFlightItem item) {
    int extra = item.extraShares + extraIn(draft, Step.RUNNING);
    return extra == 0 || draft.items.count(Step.RUNNING) + extra < draft.settings.memoryShares();
  }

  /** Returns how many items may run or be claimed at once, including the {@link #next} one. */
  static int maxItems(WorkerDraft draft) {
    InFlightItem next = next(draft);
    int extra =
        extraIn(draft, Step.RUNNING)
            + extraIn(draft, Step.CLAIMING)
            + extraIn(draft, Step.RELEASING)
            + (next == null ? 0 : next.extraShares);
    return extra == 0 ? Integer.MAX_VALUE : draft.settings.memoryShares() - extra;
  }

  /** Returns the one item for which the worker is making room, or null if there is none. */
  static @Nullable InFlightItem next(WorkerDraft draft) {
    if (draft.settings.memoryShares() == 0 || draft.takesNothing()) {
      return null;
    }
    return draft.items.inStep(Step.WAITING).stream()
        .filter(item -> item.extraShares > 0)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns when to claim a released item even without room, because it may have ended elsewhere.
   */
  static long checkAt(WorkerDraft draft, InFlightItem item) {
    long underRate = STARTS_PER_CHECK * draft.spec().stepMicros() / 1_000;
    return item.extraShares == 0 ? 0 : draft.now + Math.max(draft.shortLeaseMillis(), underRate);
  }

  /** Returns whether an item is the {@link #next} one, and its {@link #checkAt} has come. */
  static boolean isCheckDue(WorkerDraft draft, InFlightItem item) {
    return item.equals(next(draft))
        && draft.items.count(Step.RUNNING) < draft.slots()
        && draft.due(item.checkAt);
  }

  private static int extraIn(WorkerDraft draft, Step step) {
    return draft.settings.memoryShares() == 0
        ? 0
        : draft.items.inStep(step).stream().mapToInt(item -> item.extraShares).sum();
  }
}
