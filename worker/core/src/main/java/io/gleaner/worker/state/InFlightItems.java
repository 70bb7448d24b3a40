package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.Grant;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The items that a worker currently holds, sorted by index. Each step of the state machine modifies
 * a copy.
 *
 * <p>The items are kept in a list because a step scans them several times and changes only a few.
 * Copying a few hundred references is cheaper than traversing a tree of that size once.
 */
// The ordinals only index a private array.
@SuppressWarnings("EnumOrdinal")
final class InFlightItems {
  private final List<InFlightItem> byIndex;
  private final int[] counts;
  private final int[] countsGoingLast;
  private final int[] chunkCounts;
  private final Map<Integer, Integer> byLane;
  private int exclusive;
  private long parkedBytes;

  InFlightItems() {
    byIndex = new ArrayList<>();
    counts = new int[Step.values().length];
    countsGoingLast = new int[counts.length];
    chunkCounts = new int[counts.length];
    byLane = new HashMap<>();
  }

  private InFlightItems(InFlightItems original) {
    byIndex = new ArrayList<>(original.byIndex);
    counts = original.counts.clone();
    countsGoingLast = original.countsGoingLast.clone();
    chunkCounts = original.chunkCounts.clone();
    byLane = new HashMap<>(original.byLane);
    exclusive = original.exclusive;
    parkedBytes = original.parkedBytes;
  }

  /** Returns a copy that can be modified without affecting this collection. */
  InFlightItems copy() {
    return new InFlightItems(this);
  }

  boolean isEmpty() {
    return byIndex.isEmpty();
  }

  int size() {
    return byIndex.size();
  }

  boolean hasChunk() {
    return !byIndex.isEmpty() && Chunk.is(byIndex.get(0).index());
  }

  /** Returns a snapshot of the chunks, whose negative indexes put them before all items. */
  List<InFlightItem> chunks() {
    return hasChunk() ? List.copyOf(byIndex.subList(0, find(0))) : List.of();
  }

  /**
   * Returns a snapshot of the items whose indexes are at least {@code from} and below {@code to}.
   */
  List<InFlightItem> between(long from, long to) {
    return List.copyOf(byIndex.subList(find(from), find(to)));
  }

  /** Counts the chunks in a step, without those that {@linkplain InFlightItem#lingers linger}. */
  int countChunks(Step step) {
    return chunkCounts[step.ordinal()];
  }

  /** Returns true if an item {@linkplain InFlightItem#excludesOthers excludes others}. */
  boolean hasExclusive() {
    return exclusive > 0;
  }

  /** Returns the size of the items that are parked, or that wait and go last. */
  long parkedBytes() {
    return parkedBytes;
  }

  int count(Step step) {
    return counts[step.ordinal()];
  }

  /** Counts the items in a step that {@linkplain InFlightItem#goesLast go last}. */
  int countGoingLast(Step step) {
    return countsGoingLast[step.ordinal()];
  }

  /** Counts the items in a step that do not go last. */
  int countOrdinary(Step step) {
    return count(step) - countGoingLast(step);
  }

  int deliveries(int lane) {
    return byLane.getOrDefault(lane, 0);
  }

  @Nullable InFlightItem get(long index) {
    int at = find(index);
    return at < byIndex.size() && byIndex.get(at).index() == index ? byIndex.get(at) : null;
  }

  /**
   * Returns the item that holds exactly this grant and is in this step, or null if there is none.
   */
  @Nullable InFlightItem get(Grant grant, Step step) {
    InFlightItem item = get(grant.index());
    return item != null && item.step == step && grant.equals(item.grant) ? item : null;
  }

  /** Returns a snapshot of all items, sorted by index. */
  List<InFlightItem> values() {
    return List.copyOf(byIndex);
  }

  /** Returns a snapshot of the items that are in the given step, sorted by index. */
  List<InFlightItem> inStep(Step step) {
    List<InFlightItem> found = new ArrayList<>(count(step));
    for (int i = 0; found.size() < count(step); i++) {
      if (byIndex.get(i).step == step) {
        found.add(byIndex.get(i));
      }
    }
    return found;
  }

  void put(InFlightItem item) {
    int at = find(item.index());
    if (at < byIndex.size() && byIndex.get(at).index() == item.index()) {
      count(byIndex.set(at, item), -1);
    } else {
      byIndex.add(at, item);
    }
    count(item, 1);
  }

  void remove(long index) {
    InFlightItem gone = get(index);
    if (gone != null) {
      byIndex.remove(find(index));
      count(gone, -1);
    }
  }

  private void count(InFlightItem item, int change) {
    counts[item.step.ordinal()] += change;
    countsGoingLast[item.step.ordinal()] += item.goesLast() ? change : 0;
    chunkCounts[item.step.ordinal()] += Chunk.is(item.index()) && !item.lingers ? change : 0;
    boolean parked = item.step == Step.PARKED || (item.step == Step.WAITING && item.goesLast());
    parkedBytes += parked ? (long) change * item.work.body().size() : 0;
    exclusive += item.excludesOthers() ? change : 0;
    for (DeliveryId id : item.deliveries) {
      byLane.merge(id.lane(), change, (one, other) -> one + other == 0 ? null : one + other);
    }
  }

  /**
   * Returns the list position of the item with this index, or the position at which it would be
   * inserted.
   */
  private int find(long index) {
    int from = 0;
    int to = byIndex.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (byIndex.get(middle).index() < index) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    return from;
  }
}
