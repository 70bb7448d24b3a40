package io.gleaner.worker.state;

import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Opens and cancels lanes (queue consumers) so that their unused credit (prefetch count) adds up to
 * the free slots plus the number of items to prefetch and of {@link Spares}. Chunks need fewer
 * messages than that ({@link ChunkRoom}).
 *
 * <p>A parked delivery uses up credit for as long as it is parked. So does another Job's message
 * until it has been moved aside, which cannot happen while the broker blocks publishers. A new lane
 * replaces that credit.
 */
final class LaneCredit {
  /** Limits the lanes that are opened because deliveries are waiting for a slow barrier. */
  private static final int MAX_LANES = 256;

  static void adjust(WorkerDraft draft) {
    // The unused credit of each lane. For a cancelled lane, the value is minus the number of
    // deliveries that it still holds.
    Map<Integer, Integer> unused = new HashMap<>(draft.lanes.credits());
    unused.replaceAll((lane, credit) -> credit - draft.items.deliveries(lane));
    for (DeliveryId id : draft.lanes.aside()) {
      unused.computeIfPresent(id.lane(), (lane, credit) -> credit - 1);
    }
    int free = 0;
    for (int credit : unused.values()) {
      free += Math.max(0, credit);
    }
    int wanted = draft.usesBacklog() ? wantedForBacklog(draft, free) : wanted(draft);
    if (free > wanted) {
      for (int lane : lanesToCancel(unused, free - wanted)) {
        free -= unused.getOrDefault(lane, 0);
        cancel(draft, unused, lane);
      }
    }
    int missing = wanted - free;
    if (draft.lanes.queueUp() && missing >= (draft.usesBacklog() ? 1 : minLaneCredit(draft))) {
      if (draft.workload.prefetch().slowBarrier() && !draft.usesBacklog()) {
        // With slow barriers, many deliveries are acknowledged at once, and their lanes would then
        // receive as many new ones. Prevent that by cancelling each lane whose credit is used up.
        Map<Integer, Integer> before = draft.lanes.credits();
        before.forEach((lane, credit) -> {
          if (credit > 0 && unused.getOrDefault(lane, 0) <= 0) {
            cancel(draft, unused, lane);
          }
        });
      }
      draft.effect(new WorkerEffect.OpenLane(draft.lanes.open(missing), missing));
    }
    Map<Integer, Integer> after = draft.lanes.credits();
    after.forEach((lane, credit) -> {
      if (credit == 0 && unused.getOrDefault(lane, 0) == 0) {
        draft.lanes.close(lane);
        draft.effect(new WorkerEffect.CloseLane(lane));
      }
    });
  }

  /**
   * Returns the smallest credit for which it is worth opening a lane. That is 1, unless barriers
   * are slow or items are parked: then it is about half the prefetch and the spares, or less when
   * the worker is close to its --max-items limit.
   */
  private static int minLaneCredit(WorkerDraft draft) {
    long ahead =
        Math.min(
            (long) draft.workload.prefetch().ahead() + Spares.allowed(draft),
            draft.remainingItems() - draft.slots());
    boolean losesCredit = draft.workload.prefetch().slowBarrier() || ParkingRoom.parked(draft) > 0;
    return losesCredit && ahead > 0 ? (int) (1 + ahead / 2) : 1;
  }

  /**
   * Returns how many more deliveries the worker wants now. Items that are about to be acknowledged
   * count against that number, because their credit returns shortly, unless barriers are slow.
   */
  private static int wanted(WorkerDraft draft) {
    InFlightItems items = draft.items;
    boolean taking =
        draft.working()
            && draft.due(draft.admission.claimsPausedUntil())
            && ParkingRoom.allowsDeliveries(draft);
    int mayAwaitBarrier =
        draft.lanes.credits().size() - ParkingRoom.parked(draft) < MAX_LANES
            ? draft.workload.prefetch().maxAwaitingBarrier()
            : 0;
    int coming =
        draft.roomForDeliveries()
            + Spares.allowed(draft)
            - items.countOrdinary(Step.WAITING)
            - items.countOrdinary(Step.ENDED)
            - items.countOrdinary(Step.COMMITTING)
            - Math.max(0, items.count(Step.SETTLED) - mayAwaitBarrier)
            - items.count(Step.RELEASING);
    if (taking && ChunkRoom.expectsChunks(draft)) {
      coming =
          Math.min(coming, ChunkRoom.forDeliveries(draft, mayAwaitBarrier) + Spares.allowed(draft));
    }
    return taking ? Math.max(0, coming) : 0;
  }

  /**
   * Returns how many more deliveries a worker with a {@link WorkerSize} wants. It takes more than
   * it can run, because without a coordinator the backlog has only delivered items. Its credit
   * never shrinks, because a cancelled lane would be replaced by one lane for each acknowledgement.
   */
  private static int wantedForBacklog(WorkerDraft draft, int free) {
    int credit = draft.lanes.credits().values().stream().mapToInt(Integer::intValue).sum();
    long largest =
        draft.items.values().stream()
            .mapToLong(item -> item.work.body().size())
            .max()
            .orElse(ParkingRoom.MAX_BYTES);
    int parked =
        (int)
            Math.min(
                ParkingRoom.itemsOfAnySize(draft), ParkingRoom.MAX_BYTES / Math.max(1, largest));
    return draft.working() ? free + Math.max(0, draft.slots() + parked - credit) : 0;
  }

  /**
   * Chooses lanes whose unused credit adds up to at least {@code surplus}. Starting with the
   * newest, it takes each lane that fits into what is left of the surplus. If some surplus remains,
   * it adds the newest of the other lanes.
   */
  private static List<Integer> lanesToCancel(Map<Integer, Integer> unused, int surplus) {
    NavigableMap<Integer, Integer> candidates = new TreeMap<>(Comparator.reverseOrder());
    unused.forEach((lane, credit) -> {
      if (credit > 0) {
        candidates.put(lane, credit);
      }
    });
    List<Integer> chosen = new ArrayList<>();
    int left = surplus;
    for (Map.Entry<Integer, Integer> lane : candidates.entrySet()) {
      if (lane.getValue() <= left) {
        chosen.add(lane.getKey());
        left -= lane.getValue();
      }
    }
    if (left > 0) {
      chosen.forEach(candidates::remove);
      chosen.add(candidates.firstKey());
    }
    return chosen;
  }

  private static void cancel(WorkerDraft draft, Map<Integer, Integer> unused, int lane) {
    unused.merge(lane, -draft.lanes.credits().getOrDefault(lane, 0), Integer::sum);
    draft.lanes.cancel(lane);
    draft.effect(new WorkerEffect.CancelLane(lane));
  }
}
