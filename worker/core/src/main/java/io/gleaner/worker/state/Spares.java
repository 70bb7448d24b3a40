package io.gleaner.worker.state;

import io.gleaner.worker.state.InFlightItem.Step;

/**
 * Lets a worker that is far from its servers hold spares, which are deliveries that it has not
 * claimed yet. The claim of a slot's next item then travels with the commit of its last one. A
 * spare has no lease and uses no attempt, but no other worker can run it, so its wait is limited.
 */
final class Spares {
  /** A barrier takes up to this many round trips, besides its wait for the disk. */
  private static final int BARRIER_ROUND_TRIPS = 3;

  /**
   * About this many round trips pass between a handler's end and the delivery that replaces its
   * item. They cover the commit, the barrier, the acknowledgement and the waits between them.
   */
  private static final int REFILL_ROUND_TRIPS = 6;

  private static final int MAX_WAIT_ROUND_TRIPS = 64;

  private Spares() {}

  /** Returns how many spares the worker may hold now. */
  static int allowed(WorkerDraft draft) {
    boolean blocked =
        draft.distance.spares() == 0
            || draft.takesNothing()
            || draft.draining()
            || draft.now < draft.admission.claimsPausedUntil()
            || MemoryShares.maxItems(draft) < draft.slots();
    return blocked ? 0 : draft.distance.spares();
  }

  /**
   * Recalculates how many spares keep the slots supplied. The number changes only in large steps,
   * because opening a lane costs several round trips on RabbitMQ.
   */
  static void fit(WorkerDraft draft) {
    Prefetch prefetch = draft.workload.prefetch();
    if (!draft.distance.isFar()
        || prefetch.meanNanos() < 0
        || draft.slots() == 0
        || draft.usesBacklog()
        || draft.takesItemsOneByOne()
        || draft.settings.maxItems() != WorkerSettings.UNLIMITED) {
      draft.distance.wantNoSpares();
      return;
    }
    int current = draft.distance.spares();
    long rounds = Math.max(1, draft.itemsPerMessage() / draft.slots());
    long itemMillis = rounds * prefetch.meanNanos() / Prefetch.NANOS_PER_MILLI;
    // Two limits keep items of about this length from switching the spares on and off.
    if (itemMillis > maxWaitMillis(draft) / (current > 0 ? 2 : 3)) {
      draft.distance.wantNoSpares();
      return;
    }
    int needed = needed(draft, prefetch);
    draft.distance.wantSpares(
        needed > current || needed < current / 2 ? needed : current,
        draft.now + maxWaitMillis(draft));
  }

  /** Returns how many messages the worker finishes before the first of them is replaced. */
  private static int needed(WorkerDraft draft, Prefetch prefetch) {
    int perMessage = draft.itemsPerMessage();
    long perRound =
        perMessage > 1 ? ChunkRoom.capacity(draft) : (long) draft.slots() + prefetch.ahead();
    long roundTrip = draft.distance.roundTripMillis();
    long workNanos = prefetch.meanNanos() * perMessage * perRound / draft.slots();
    long roundMillis = roundTrip + workNanos / Prefetch.NANOS_PER_MILLI;
    long rounds = (REFILL_ROUND_TRIPS * roundTrip + roundMillis - 1) / roundMillis;
    long fitting = Long.highestOneBit(Prefetch.MAX_BYTES / Math.max(1, prefetch.meanBytes()));
    long max = Math.min(fitting, Integer.highestOneBit(prefetch.maxSingleItems(draft.slots())));
    return (int) Math.min(rounds * perRound, max);
  }

  /** Keeps a waiting item as a spare. Its wait begins with the first call. */
  static void keep(WorkerDraft draft, InFlightItem item) {
    if (item.spareUntil == 0) {
      long deadline = draft.now + maxWaitMillis(draft);
      draft.items.put(item.copyWith(each -> each.spareUntil = deadline));
    }
  }

  /** Gives up all spares if one has waited too long, or if no handler has ended for that long. */
  static void expire(WorkerDraft draft) {
    if (draft.distance.spares() == 0) {
      return;
    }
    long deadline = draft.distance.sparesUntil();
    for (InFlightItem item : draft.items.inStep(Step.WAITING)) {
      deadline = item.spareUntil == 0 ? deadline : Math.min(deadline, item.spareUntil);
    }
    if (draft.due(deadline)) {
      draft.distance.wantNoSpares();
    }
  }

  /** Returns the part of a barrier's time for which the spares keep the slots supplied. */
  static long coveredBarrierMillis(WorkerDraft draft) {
    return draft.distance.spares() == 0
        ? 0
        : BARRIER_ROUND_TRIPS * draft.distance.roundTripMillis();
  }

  private static long maxWaitMillis(WorkerDraft draft) {
    return Math.min(
        MAX_WAIT_ROUND_TRIPS * draft.distance.roundTripMillis(), draft.shortLeaseMillis() / 3);
  }
}
