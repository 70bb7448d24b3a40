package io.gleaner.coordinator.launch;

import io.gleaner.failure.GleanerException;
import io.gleaner.process.ProcessLimit;
import io.gleaner.settings.HandlerSettings;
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
 * @param maxPerWorker the most slots that scaling may give one worker if {@code -p} counts items,
 *     or {@link #COUNTS_WORKERS}
 */
public record SlotPlan(int workers, int slots, boolean onDemand, int maxPerWorker) {
  /** The {@link #maxPerWorker} of a run whose {@code -p} counts workers, which keep their size. */
  public static final int COUNTS_WORKERS = 0;

  /** Requires at least one slot for each worker. */
  public SlotPlan {
    if (workers < 1 || slots < workers) {
      throw new IllegalArgumentException(slots + " slots for " + workers + " workers");
    }
  }

  /** Creates a plan for a run whose {@code -p} counts workers. */
  public SlotPlan(int workers, int slots, boolean onDemand) {
    this(workers, slots, onDemand, COUNTS_WORKERS);
  }

  /** The largest value of {@code -p}. */
  public static final int MAX_PARALLELISM = 10_000;

  /** Throws a configuration error unless this is a valid value of {@code -p}. */
  public static void checkParallelism(int parallelism) {
    GleanerException.refuseIf(
        parallelism < 1 || parallelism > MAX_PARALLELISM,
        "The parallelism must be between 1 and %s, not %s."
            .formatted(MAX_PARALLELISM, parallelism));
  }

  /** Returns a plan for a number of workers that each run the handler's number of items at once. */
  public static SlotPlan ofWorkers(int workers, HandlerSettings handler) {
    return new SlotPlan(workers, workers * handler.concurrency(), false);
  }

  /** Returns a plan with the fewest workers that can run these slots. */
  public static SlotPlan ofSlots(int slots, HandlerSettings handler, boolean onDemand) {
    long byOpenFiles = ProcessLimit.commandsPerWorker();
    int maxPerWorker = 1;
    while (maxPerWorker < byOpenFiles && handler.fitsInOneWorker(maxPerWorker + 1)) {
      maxPerWorker++;
    }
    int workers = -Math.floorDiv(-slots, maxPerWorker);
    return new SlotPlan(workers, slots, onDemand, maxPerWorker);
  }

  /** Returns the slots of each worker, in the order of their positions. */
  public List<SlotRange> ranges() {
    return IntStream.range(0, workers)
        .mapToObj(at -> new SlotRange(at, first(at), size(at)))
        .toList();
  }

  /**
   * Returns the slots of each worker after the run has been scaled to another value of {@code -p}.
   * A position has the same first slot at every value, so no two running items ever share a slot
   * number: the highest slots are removed, and new ones go to the last worker until it is full.
   */
  public List<SlotRange> scaledTo(int parallelism) {
    boolean countsWorkers = maxPerWorker == COUNTS_WORKERS;
    int total = countsWorkers ? parallelism * size(0) : parallelism;
    int largest = Math.max(maxPerWorker, size(0));
    List<SlotRange> ranges = new ArrayList<>();
    for (int next = 1; next <= total; ) {
      int position = ranges.size();
      int size = Math.min(total - next + 1, position < workers - 1 ? size(position) : largest);
      ranges.add(new SlotRange(position, next, size));
      next += size;
    }
    return ranges;
  }

  /** Returns a phrase for a value of {@code -p}, such as "8 items at once" or "2 workers". */
  public String describe(int parallelism) {
    String plural = parallelism == 1 ? "" : "s";
    return (maxPerWorker == COUNTS_WORKERS ? "%s worker%s" : "%s item%s at once")
        .formatted(parallelism, plural);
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
