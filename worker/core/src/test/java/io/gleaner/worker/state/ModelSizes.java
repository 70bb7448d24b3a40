package io.gleaner.worker.state;

import io.gleaner.item.Bytes;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.BacklogEntry;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The sizes in a case whose workers take their items from the backlog.
 *
 * @param workers the capacity of the worker in each place
 * @param maxParked how many more deliveries a worker takes than it has slots
 */
record ModelSizes(List<Size> workers, List<Size> items, int maxParked) {
  private static final String CAPACITY = "Capacity";

  /** Returns sizes in units of one CPU and one byte. */
  static List<Size> units(int... counts) {
    return IntStream.of(counts).mapToObj(count -> new Size(1_000L * count, count, 0)).toList();
  }

  WorkerSize ofWorker(int w) {
    return new WorkerSize(workers.get(w), Size.NONE, item -> new Needs(ofItem(item.index()), 0));
  }

  Size ofItem(long index) {
    return items.get((int) index);
  }

  /** Returns the request with which a coordinator replaces the backlog with the first items. */
  LedgerRequest feed(long count) {
    return new LedgerRequest.AddToBacklog(
        0, true, LongStream.range(0, count).mapToObj(this::entry).toList());
  }

  /** Returns the request with which a coordinator adds the found items to the backlog. */
  LedgerRequest feedFound(LedgerState ledger) {
    return new LedgerRequest.AddToBacklog(
        0, false, ledger.found.keySet().stream().map(this::entry).toList());
  }

  private Backlog.Entry entry(long index) {
    return new Backlog.Entry(new WorkItem(index, Bytes.EMPTY), new Needs(ofItem(index), 0), index);
  }

  static LedgerRequest allowGrowth() {
    return new LedgerRequest.AllowGrowth(0, new Backlog.Growth(units(100), Long.MAX_VALUE));
  }

  static LedgerRequest bury(long index) {
    return new LedgerRequest.BuryUnfit(0, new TreeMap<>(Map.of(index, "fits nowhere")));
  }

  /** Returns the ready items of the backlog that no surviving worker can hold. */
  List<Long> unfit(World world) {
    List<Size> left =
        IntStream.range(0, world.workers.length)
            .filter(w -> world.workers[w].life() != ModelWorker.Life.CRASHED)
            .mapToObj(workers::get)
            .toList();
    return world.ledger.ready.values().stream()
        .filter(index -> left.stream().noneMatch(ofItem(index)::fitsIn))
        .toList();
  }

  /** Returns what a worker's handlers need together. */
  Size inUse(ModelWorker worker) {
    return worker.handlers().keySet().stream()
        .map(grant -> ofItem(grant.index()))
        .reduce(Size.NONE, Size::plus);
  }

  /** Checks that handlers stay within reservations, and reservations within capacities. */
  void check(World world) {
    for (int w = 0; w < world.workers.length; w++) {
      ModelWorker worker = world.workers[w];
      Size reserved =
          worker.state().assignments.reserved().values().stream()
              .map(Backlog.Reservation::size)
              .reduce(Size.NONE, Size::plus);
      if (!inUse(worker).fitsIn(reserved) || !reserved.fitsIn(workers.get(w))) {
        world.violated(
            "%s: %s uses %s and has reserved %s"
                .formatted(CAPACITY, worker.id(), inUse(worker), reserved));
      }
    }
  }

  /** Adds the backlog to a fingerprint. */
  static void print(LedgerState state, Print print) {
    print.add(state.highestRank);
    print.time(state.growthUntil);
    state.backlog.forEach((index, entry) -> {
      print.item(index);
      print.add(entry.rank());
      print.add(entry.doublings());
      print.add(state.addedBy.getOrDefault(index, "").hashCode());
      print.time(state.taken.getOrDefault(index, MachineState.NEVER));
      BacklogEntry.Awaited awaited = state.awaited.get(index);
      print.add(awaited == null ? 0 : awaited.worker().hashCode());
      print.time(awaited == null ? MachineState.NEVER : awaited.until());
    });
  }
}
