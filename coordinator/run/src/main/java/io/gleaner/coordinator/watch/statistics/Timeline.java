package io.gleaner.coordinator.watch.statistics;

import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ItemResult;
import io.gleaner.report.ReleasedTexts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records which worker ran which item and when. Each attempt is a block in one of its worker's
 * lanes. When there are too many blocks, short neighbors are merged.
 */
public final class Timeline {
  private static final int MAX_BLOCKS = 12_000;
  private static final int MAX_NAME_LENGTH = 60;
  private static final int MAX_LANES = 1_000;
  private static final int MAX_LANES_PER_WORKER = 64;

  /**
   * Blocks that overlap by less than this ran one after the other. Start times and durations come
   * from different clocks.
   */
  private static final long INEXACT_MILLIS = 20;

  /** How many milliseconds before its predecessor ended a running item may have been granted. */
  private static final long GRANTED_AHEAD = 500;

  /** The id under which workers share a lane once the limit on lanes is reached. */
  private static final String OTHERS = "";

  private final Map<String, List<List<Block>>> workers = new LinkedHashMap<>();
  private final Map<String, String> hosts = new HashMap<>();
  private final ItemNames names;
  private int lanes;
  private int blocks;

  /**
   * Neighboring blocks are merged if together, gaps included, they last at most this many
   * milliseconds.
   */
  private long resolution = 1;

  Timeline(ItemNames names) {
    this.names = names;
  }

  void add(ItemResult outcome) {
    long from = outcome.startedAt();
    long took = outcome.durationMillis();
    long index = outcome.index();
    int done = outcome.done() ? 1 : 0;
    String name = names.name(outcome.item(), MAX_NAME_LENGTH);
    Block last = new Block(from, from + took, took, index, done, 0, 1 - done, 0, 0, false, name);
    add(outcome.worker(), outcome.host(), last);
    for (FailedAttempt earlier : outcome.earlier()) {
      long to = earlier.endedAtMillis();
      long busy = earlier.durationMillis();
      int lost = ReleasedTexts.wasLost(earlier.error()) ? 1 : 0;
      int outrun = ReleasedTexts.wasOutrun(earlier.error()) ? 1 : 0;
      int retried = 1 - lost - outrun;
      add(
          earlier.worker(),
          earlier.host(),
          new Block(to - busy, to, busy, index, 0, retried, 0, lost, outrun, false, name));
    }
  }

  private void add(String worker, String host, Block block) {
    put(laneFor(lanes < MAX_LANES || workers.containsKey(worker) ? worker : OTHERS, block), block);
    if (!host.isEmpty() && workers.containsKey(worker)) {
      hosts.put(worker, host);
    }
    while (blocks > MAX_BLOCKS) {
      resolution *= 2;
      workers.values().forEach(all -> all.forEach(this::merge));
    }
  }

  /**
   * Returns the worker's lane that became free most recently, as that slot probably ran the block.
   * Adds a lane if none was free.
   */
  private List<Block> laneFor(String worker, Block block) {
    List<List<Block>> own = workers.getOrDefault(worker, List.of());
    long inexact = Math.max(INEXACT_MILLIS, resolution);
    List<Block> best = null;
    long least = Long.MAX_VALUE;
    for (List<Block> lane : own) {
      int next = placeOf(lane, block);
      long free = next == 0 ? Long.MAX_VALUE - 1 : block.from() - lane.get(next - 1).to();
      long behind = next == lane.size() ? 0 : block.to() - lane.get(next).from();
      if (free >= -inexact && behind <= inexact && free < least) {
        best = lane;
        least = free;
      }
    }
    if (best != null) {
      return best;
    }
    if (!own.isEmpty() && (own.size() == MAX_LANES_PER_WORKER || lanes >= MAX_LANES)) {
      return own.get(0);
    }
    lanes++;
    return addLane(workers, worker);
  }

  /**
   * Returns the position at which a block keeps the lane sorted by start time. It is nearly always
   * the end.
   */
  private static int placeOf(List<Block> lane, Block block) {
    int place = lane.size();
    while (place > 0 && lane.get(place - 1).from() > block.from()) {
      place--;
    }
    return place;
  }

  private void put(List<Block> lane, Block block) {
    int place = placeOf(lane, block);
    if (place > 0 && isNear(lane.get(place - 1), block)) {
      lane.set(place - 1, lane.get(place - 1).with(block));
    } else if (place < lane.size() && isNear(block, lane.get(place))) {
      lane.set(place, lane.get(place).with(block));
    } else {
      lane.add(place, block);
      blocks++;
    }
  }

  private boolean isNear(Block first, Block second) {
    return Math.max(first.to(), second.to()) - first.from() <= resolution;
  }

  private void merge(List<Block> lane) {
    List<Block> all = List.copyOf(lane);
    lane.clear();
    blocks -= all.size();
    all.forEach(block -> put(lane, block));
  }

  /** Returns all lanes, grouped by worker, with the running items appended to the finished ones. */
  List<Lane> lanes(List<WorkerAtWork> atWork, long now) {
    Map<String, List<List<Block>>> shown = new LinkedHashMap<>();
    workers.forEach((worker, own) -> own.forEach(lane -> addLane(shown, worker).addAll(lane)));
    for (WorkerAtWork worker : atWork) {
      worker.items().forEach(item -> run(shown, worker.id(), item, now));
    }
    List<Lane> all = new ArrayList<>();
    shown.forEach((worker, own) ->
        own.forEach(blocks -> all.add(new Lane(worker, hosts.getOrDefault(worker, ""), blocks))));
    return all;
  }

  /** Appends a running item to the lane that became free last before the item started. */
  private static void run(
      Map<String, List<List<Block>>> shown, String worker, WorkerAtWork.Running item, long now) {
    long began = now - item.millis();
    List<Block> lane =
        shown.getOrDefault(worker, List.of()).stream()
            .filter(blocks -> !last(blocks).running() && last(blocks).to() <= began + GRANTED_AHEAD)
            .max(Comparator.comparingLong(blocks -> last(blocks).to()))
            .orElseGet(() -> addLane(shown, worker));
    long from = lane.isEmpty() ? began : Math.min(now, Math.max(began, last(lane).to()));
    lane.add(
        new Block(
            from,
            now,
            now - from,
            item.index(),
            item.count(),
            0,
            0,
            0,
            0,
            true,
            OneLine.of(item.name(), MAX_NAME_LENGTH)));
  }

  private static List<Block> addLane(Map<String, List<List<Block>>> workers, String worker) {
    List<Block> lane = new ArrayList<>();
    workers.computeIfAbsent(worker, first -> new ArrayList<>()).add(lane);
    return lane;
  }

  private static Block last(List<Block> blocks) {
    return blocks.getLast();
  }

  /**
   * Attempts that a worker ran one after the other. A worker has one lane for each item that it ran
   * at once. An empty worker id marks the lane shared by workers that got none of their own. The
   * host is empty until one of its attempts has ended.
   */
  public record Lane(String worker, String host, List<Block> blocks) {}

  /**
   * One attempt, or several short attempts that lie close together.
   *
   * @param from when the first attempt began, in milliseconds since the epoch
   * @param to when the last attempt ended, or the current time if it is running
   * @param busy the sum of their durations, in milliseconds
   * @param index the item's index; for several attempts, that of the last unsuccessful one, or else
   *     of the last one
   * @param done how many attempts succeeded or are running
   * @param retried how many attempts failed and were followed by another
   * @param failed how many attempts made their item a dead letter
   * @param lost how many attempts were lost with their worker
   * @param outrun how many attempts were stopped because a concurrent attempt finished the item
   *     first
   * @param name the name of the item with that index
   */
  public record Block(
      long from,
      long to,
      long busy,
      long index,
      int done,
      int retried,
      int failed,
      int lost,
      int outrun,
      boolean running,
      String name) {
    /** Returns how many of the attempts did not succeed. */
    public int wrong() {
      return retried + failed + lost + outrun;
    }

    Block with(Block other) {
      Block named = other.wrong() > 0 || wrong() == 0 ? other : this;
      return new Block(
          Math.min(from, other.from),
          Math.max(to, other.to),
          busy + other.busy,
          named.index,
          done + other.done,
          retried + other.retried,
          failed + other.failed,
          lost + other.lost,
          outrun + other.outrun,
          running,
          named.name);
    }
  }
}
