package io.gleaner.coordinator.launch;

import io.gleaner.options.HandlerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Divides the slots of a run among its workers, as evenly as possible. Slots are numbered from 1
 * across all workers. A worker's <em>position</em>, counted from 0, selects its range of slots; a
 * replacement takes the position of the worker that it replaces.
 *
 * @param slots how many items run at once, in all workers together
 * @param onDemand whether a worker is started only once there are items for its slots
 */
public record SlotPlan(int workers, int slots, boolean onDemand) {
  /** Requires at least one slot for each worker. */
  public SlotPlan {
    if (workers < 1 || slots < workers) {
      throw new IllegalArgumentException(slots + " slots for " + workers + " workers");
    }
  }

  /** The largest value of {@code -p}. */
  public static final int MAX_PARALLELISM = 10_000;

  /** Returns a plan for a number of workers that each run the handler's number of items at once. */
  public static SlotPlan ofWorkers(int workers, HandlerSettings handler) {
    return new SlotPlan(workers, workers * handler.concurrency(), false);
  }

  /** Returns a plan with the fewest workers that can run these slots and hold their results. */
  public static SlotPlan ofSlots(int slots, HandlerSettings handler, boolean onDemand) {
    int workers =
        IntStream.rangeClosed(1, slots)
            .filter(count -> handler.fitsInOneWorker(-Math.floorDiv(-slots, count)))
            .findFirst()
            .orElse(slots);
    return new SlotPlan(workers, slots, onDemand);
  }

  /** Returns the options of {@code gleaner worker} for the worker at this position. */
  public List<String> workerOptions(HandlerSettings handler, int position) {
    List<String> options = new ArrayList<>(handler.withConcurrency(size(position)).workerOptions());
    options.add("--first-slot=" + first(position));
    return options;
  }

  /** Returns how many slots the worker at this position has. */
  public int size(int position) {
    return slots / workers + (position < slots % workers ? 1 : 0);
  }

  /** Returns the number of the first slot of the worker at this position. */
  public int first(int position) {
    return 1 + position * (slots / workers) + Math.min(position, slots % workers);
  }

  /** Returns how many workers should run for a Job that has this many items so far. */
  public int workersFor(long items) {
    int wanted = onDemand ? 1 : workers;
    while (wanted < workers && first(wanted) <= items) {
      wanted++;
    }
    return wanted;
  }
}
