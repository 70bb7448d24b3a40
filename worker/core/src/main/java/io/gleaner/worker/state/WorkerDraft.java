package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The mutable working copy of a worker's state during one step of the {@link WorkerMachine}, with
 * the effects produced so far.
 */
final class WorkerDraft {
  /**
   * The number of characters of a running item that status reports show. This is usually enough to
   * identify the item.
   */
  private static final int ITEM_PREVIEW_LENGTH = 80;

  final WorkerSettings settings;
  final long now;
  final List<WorkerEffect> effects = new ArrayList<>();
  long wakeAt = MachineState.NEVER;

  final MachineState state;

  // The parts of that state.
  final InFlightItems items;
  final LedgerSession session;
  final LaneSet lanes;
  final BarrierState barriers;
  final Heartbeats heartbeats;
  final Admission admission;
  final Workload workload;
  final Assignments assignments;
  final Lifetime lifetime;
  final Distance distance;

  /** The grants of started items that are released to the ledger at the end of this step. */
  final List<Grant> unfinished = new ArrayList<>();

  /** The released grants whose handlers were stopped because a lease was running out. */
  final List<Grant> lapsed = new ArrayList<>();

  final List<Grant> unstarted = new ArrayList<>();

  WorkerDraft(MachineState before, WorkerSettings settings, long now) {
    this.settings = settings;
    this.now = now;
    this.state = before.copy();
    this.items = state.items;
    this.session = state.session;
    this.lanes = state.lanes;
    this.barriers = state.barriers;
    this.heartbeats = state.heartbeats;
    this.admission = state.admission;
    this.workload = state.workload;
    this.assignments = state.assignments;
    this.lifetime = state.lifetime;
    this.distance = state.distance;
  }

  /**
   * Returns true if {@code time} has been reached. Otherwise, schedules the next step for that time
   * at the latest.
   */
  boolean due(long time) {
    wakeAt = now < time ? Math.min(wakeAt, time) : wakeAt;
    return now >= time;
  }

  void effect(WorkerEffect effect) {
    effects.add(effect);
  }

  /** Sends a request, or holds it back if it needs leases that the worker has yet to regain. */
  void send(LedgerRequest request) {
    session.expectReply(request.getClass());
    if (!(request instanceof LedgerRequest.OfHolder ofHolder)) {
      effects.add(new WorkerEffect.Send(request));
    } else if (session.regaining()) {
      session.holdBack(ofHolder);
    } else {
      effects.add(new WorkerEffect.Send(ofHolder.inEpoch(session.epoch())));
    }
  }

  boolean awaits(Class<? extends LedgerRequest> kind) {
    return session.awaited().contains(kind);
  }

  /**
   * Returns false while a request of the same kind, a Recover or a Leave is waiting for its reply.
   */
  boolean canSend(Class<? extends LedgerRequest> kind) {
    return !awaits(kind) && !recoversOrLeaves();
  }

  boolean recoversOrLeaves() {
    return awaits(LedgerRequest.Recover.class) || awaits(LedgerRequest.Leave.class);
  }

  void drop(InFlightItem item) {
    items.remove(item.index());
  }

  /** Requeues all deliveries of an item and forgets the item. */
  void giveBack(InFlightItem item) {
    item.deliveries.forEach(id -> effect(new WorkerEffect.GiveBack(id)));
    drop(item);
  }

  /** Stores the updated item, or forgets it if it has no deliveries left and was not offered. */
  void putOrDrop(InFlightItem item) {
    if (item.deliveries.isEmpty() && !item.offered) {
      drop(item);
    } else {
      items.put(item);
    }
  }

  /**
   * Adjusts the prefetch to the total run time and size of {@code count} items that have just
   * finished.
   */
  void ran(int count, long micros, long bytes) {
    workload.updatePrefetch(workload.prefetch().ended(count, micros, bytes, now));
    fitPrefetch();
  }

  /**
   * Returns true if the worker takes nothing ahead. In a Job with a rate limit or during a pause,
   * each start must be granted at the time it happens. The first items of a sorted Job must start
   * in their order.
   */
  boolean takesItemsOneByOne() {
    boolean early = workload.finished() < Prefetch.SORTED_ITEMS_PER_SLOT * slots();
    return registered() && (needsTurns() || (early && spec().sortsItems()));
  }

  /** Recalculates how much to prefetch, and how many spares to hold. */
  void fitPrefetch() {
    if (!takesItemsOneByOne()) {
      workload.updatePrefetch(
          workload.prefetch().fitted(itemsPerMessage(), items.size(), settings.withSlots(slots())));
    }
    Spares.fit(this);
  }

  /** Returns how many items the next delivery is likely to have. */
  int itemsPerMessage() {
    return ChunkRoom.expectsChunks(this) ? spec().chunk() : 1;
  }

  /** Returns the most items that can be running, counting all those of a chunk. */
  private int grantedItems() {
    int chunks = items.countChunks(Step.RUNNING);
    return items.count(Step.RUNNING) + (chunks == 0 ? 0 : chunks * (spec().chunk() - 1));
  }

  /** Returns true if a granted item or chunk may be waiting for a slot. */
  boolean mayWaitForSlot() {
    int running = items.count(Step.RUNNING);
    return running > slots()
        || (running > 0 && admission.holds() > 0)
        || (running > 1 && items.countChunks(Step.RUNNING) > 0);
  }

  /**
   * Returns the number of slots that are not taken by a handler or a pending claim, limited by what
   * --max-items still allows.
   */
  int freeSlots() {
    return room(slots(), items::count);
  }

  /** Returns how many more items may be claimed now, counting both free slots and the prefetch. */
  int room() {
    return room(slots() + workload.prefetch().ahead(), items::count);
  }

  /** Like {@link #room}, but as if the items that go last were parked. */
  int roomForDeliveries() {
    return room(slots() + workload.prefetch().ahead(), items::countOrdinary);
  }

  private int room(int capacity, ToIntFunction<Step> count) {
    if (takesNothing()) {
      return 0;
    }
    int taken = count.applyAsInt(Step.RUNNING) + count.applyAsInt(Step.CLAIMING);
    long share =
        remainingItems() - taken - count.applyAsInt(Step.ENDED) - count.applyAsInt(Step.COMMITTING);
    int free = Math.min(capacity, MemoryShares.maxItems(this)) - taken;
    return (int) Math.max(0, Math.min(free, share));
  }

  /** Returns how many more items the worker may finish before it reaches --max-items. */
  long remainingItems() {
    return settings.maxItems() - workload.finished();
  }

  /** Returns how many items the worker may run at once, which changes when the run is scaled. */
  int slots() {
    return state.slots(settings);
  }

  /** Returns true if the worker must claim no further item, even if it has a free slot. */
  boolean takesNothing() {
    return items.hasExclusive()
        || slots() == 0
        || admission.orphaned()
        || lifetime.inHandover()
        || hostPaused();
  }

  boolean usesBacklog() {
    return assignments.size() != null;
  }

  boolean registered() {
    return session.spec() != null;
  }

  /** Returns the Job's spec. The worker must be registered. */
  LedgerSpec spec() {
    return Objects.requireNonNull(session.spec());
  }

  boolean ended() {
    return session.view() != null && session.view().phase().terminal();
  }

  /** Returns true if the Job starts no more items, and lets the running ones finish. */
  boolean draining() {
    return session.view() != null && session.view().draining();
  }

  /**
   * Returns true if the ledger must allow each start when it happens, because the Job has a rate
   * limit, or was paused when the ledger last answered.
   */
  boolean needsTurns() {
    return spec().hasRate() || (session.view() != null && session.view().paused());
  }

  FailurePolicy exitRules() {
    return spec().retry().failures();
  }

  boolean hostPaused() {
    return !due(admission.hostPausedUntil());
  }

  boolean stopping() {
    return lifetime.stopping();
  }

  /**
   * Returns true if the worker is registered and may take new items: the Job has not ended, and the
   * worker is neither stopping nor failing.
   */
  boolean working() {
    return registered() && lifetime.failure() == null && !ended() && !stopping();
  }

  long shortLeaseMillis() {
    return session.spec() == null
        ? LedgerSpec.DEFAULT_LEASE_MILLIS
        : session.spec().shortLeaseMillis();
  }

  private String status() {
    if (stopping()) {
      return WorkerInfo.STOPPING;
    } else if (ended()) {
      return "ending";
    } else if (items.hasExclusive()) {
      return WorkerInfo.ISOLATING;
    } else if (registered() && !usesBacklog() && ParkingRoom.isUsedUp(this)) {
      return WorkerInfo.FULL;
    }
    return items.isEmpty() && lanes.aside().isEmpty() ? WorkerInfo.IDLE : "working";
  }

  WorkerInfo info() {
    SortedMap<Long, String> previews = new TreeMap<>();
    for (InFlightItem item : items.inStep(Step.RUNNING)) {
      if (!item.batch && !Chunk.is(item.index())) {
        previews.put(item.index(), settings.names().name(item.work.body(), ITEM_PREVIEW_LENGTH));
      }
    }
    // The ledger must know of every item that runs, because a crash may be the fault of any of
    // them.
    int slots = Math.max(slots(), workload.occupiedSlots());
    return new WorkerInfo(
        settings.id(),
        settings.host(),
        settings.pid(),
        status(),
        workload.done(),
        Math.min(grantedItems(), slots),
        // The ledger blames a worker's death on the item in its only slot, but a neighbour may be
        // the cause.
        admission.neighbours() == Isolation.Neighbours.NONE ? slots : Math.max(2, slots),
        previews);
  }
}
