package io.gleaner.worker.state;

import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.pcollections.TreePSet;

/**
 * The worker's side of the {@link Backlog}. A worker with a {@link WorkerSize} runs only the items
 * that the ledger has assigned to it, whether or not it has their deliveries. It parks its
 * deliveries, sees to it that the backlog has their items, and acknowledges them when they have
 * ended on any worker.
 */
final class Reservations {

  /** Limits the bytes of the items in one request. The last item may exceed it. */
  private static final long MAX_REQUEST_BYTES = 4L << 20;

  /** Makes all workers together poll five times a second, until each does so once a heartbeat. */
  private static final long POLL_MILLIS_PER_WORKER = 200;

  private Reservations() {}

  /** Returns true if an item may start here. */
  static boolean mayRun(WorkerDraft draft, InFlightItem item) {
    return !draft.usesBacklog() || draft.assignments.reserved().containsKey(item.index());
  }

  /** Returns a reserved item's position in the order of starts, and 0 for any other item. */
  static long rank(WorkerDraft draft, InFlightItem item) {
    Backlog.Reservation reservation = draft.assignments.reserved().get(item.index());
    return reservation == null ? 0 : reservation.rank();
  }

  /** Returns the items to claim only in order to settle their deliveries. */
  static List<InFlightItem> over(WorkerDraft draft) {
    return draft.usesBacklog()
        ? draft.items.inStep(Step.WAITING).stream().filter(item -> item.over).toList()
        : List.of();
  }

  /** Returns true if the worker has nothing but deliveries, and expects no retry. */
  static boolean isIdle(WorkerDraft draft) {
    return draft.assignments.reserved().isEmpty()
        && draft.items.values().stream().noneMatch(InFlightItem::held)
        && draft.due(draft.assignments.lastRetryDue());
  }

  /**
   * Frees the room of the items that have left their slots, and of those that cannot start here any
   * more.
   */
  static void release(WorkerDraft draft) {
    for (long index : draft.assignments.reserved().keySet()) {
      InFlightItem item = draft.items.get(index);
      if (item != null && keepsRoom(draft, item)) {
        continue;
      }
      if (item != null && item.step == Step.WAITING) {
        draft.putOrDrop(item.parkedUntil(draft.assignments.backlogDue()));
      }
      draft.assignments.release(index);
    }
  }

  private static boolean keepsRoom(WorkerDraft draft, InFlightItem item) {
    return switch (item.step) {
      case CLAIMING, RUNNING, ENDED, COMMITTING, RELEASING -> true;
      case PARKED, SETTLED -> false;
      case WAITING ->
          item.outcome != null
              || item.equals(Isolation.next(draft))
              || (item.offered && draft.assignments.reserved().size() <= usableSlots(draft));
    };
  }

  /**
   * Returns true if the worker uses the backlog and has a slot for every item that it has reserved.
   */
  static boolean allHaveSlots(WorkerDraft draft) {
    return draft.usesBacklog() && draft.assignments.reserved().size() <= draft.slots();
  }

  /** Returns how many items may have reservations. Prefetched items need them too. */
  private static long usableSlots(WorkerDraft draft) {
    int wanted = draft.slots() + draft.workload.prefetch().ahead();
    return draft.takesNothing() ? 0 : Math.min(wanted, draft.remainingItems());
  }

  /**
   * Asks for items when room is freed, items are announced or delivered, and otherwise regularly.
   */
  static void take(WorkerDraft draft) {
    if (!draft.working()
        || !draft.canSend(LedgerRequest.TakeItems.class)
        || !draft.due(draft.admission.claimsPausedUntil())) {
      return;
    }
    List<InFlightItem> delivered = draft.items.inStep(Step.WAITING);
    delivered.removeIf(item -> mayRun(draft, item) || item.over || item.outcome != null);
    int freeSlots = (int) Math.max(0, usableSlots(draft) - draft.assignments.reserved().size());
    long millisLeft = AllocationRules.millisLeft(draft);
    if (draft.due(draft.assignments.backlogDue())) {
      draft.assignments.scheduleBacklog(draft.now + intervalMillis(draft));
    } else if (delivered.isEmpty()
        && draft.assignments.returned().isEmpty()
        && !(draft.assignments.offersAnnounced() && freeSlots > 0)) {
      return;
    }
    WorkerSize size = Objects.requireNonNull(draft.assignments.size());
    List<Backlog.Entry> added = new ArrayList<>();
    long bytes = 0;
    for (InFlightItem item : delivered) {
      if (item.bodyWanted && bytes < MAX_REQUEST_BYTES) {
        added.add(new Backlog.Entry(item.work, size.needs().apply(item.work), Backlog.Entry.LAST));
        bytes += item.work.body().size();
      }
      draft.putOrDrop(item.parkedUntil(draft.assignments.backlogDue()));
    }
    Backlog.Room room =
        new Backlog.Room(
            size.capacity(),
            size.least(),
            freeSlots,
            millisLeft,
            List.copyOf(draft.assignments.reserved().values()));
    draft.send(
        new LedgerRequest.TakeItems(
            draft.settings.id(),
            room,
            List.copyOf(draft.assignments.returned()),
            added,
            delivered.stream().map(InFlightItem::index).toList()));
    draft.assignments.asked();
  }

  /** Returns the time between polls, which grows with the workers and when the ledger is slow. */
  private static long intervalMillis(WorkerDraft draft) {
    long underLoad =
        Math.max(
            draft.heartbeats.idleGapMillis(), POLL_MILLIS_PER_WORKER * draft.assignments.workers());
    return Math.min(
        Math.max(2 * draft.settings.pollMillis(), underLoad), draft.shortLeaseMillis() / 3);
  }

  static void assigned(WorkerDraft draft, LedgerReply.Assigned reply) {
    draft.assignments.setWorkers(reply.workers());
    reply.over().forEach(index -> wake(draft, index, item -> item.over = true));
    reply.unknown().forEach(index -> wake(draft, index, item -> item.bodyWanted = true));
    for (LedgerReply.Assigned.Item next : reply.items()) {
      long index = next.work().index();
      if (draft.items.get(index) == null) {
        draft.items.put(new InFlightItem(next.work(), TreePSet.empty()));
      }
      if (wake(draft, index, item -> item.offered = true)) {
        draft.assignments.reserve(index, next.reservation());
      }
    }
  }

  /** Makes an item wait for its next request, or returns false if the worker is busy with it. */
  private static boolean wake(WorkerDraft draft, long index, Consumer<InFlightItem> change) {
    InFlightItem item = draft.items.get(index);
    if (item != null
        && item.outcome == null
        && (item.step == Step.PARKED || item.step == Step.WAITING)) {
      draft.items.put(item.resetTo(Step.WAITING).copyWith(change));
      return true;
    }
    return false;
  }
}
