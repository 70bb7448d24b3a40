package io.gleaner.worker.state;

import io.gleaner.item.Chunk;

/**
 * Decides how many items a worker claims in addition to those it is running. It prefetches nothing
 * while items are slow, and more the shorter they are. The prefetched work never takes more than a
 * fraction of a second, and its items and outputs fit in a small heap. The number changes in steps,
 * because each change opens a queue consumer.
 *
 * @param meanNanos the moving average of a handler's run time, or -1 if no handler has finished yet
 * @param meanBytes the moving average of the size of an item plus its output
 * @param ahead the number of messages (items or chunks) to prefetch
 * @param lastProgressAt the time at which a handler last finished, or was started while none was
 *     running
 * @param barrierMillis the moving average of the time that a durability barrier takes
 */
record Prefetch(
    long meanNanos, long meanBytes, int ahead, long lastProgressAt, long barrierMillis) {
  static final Prefetch UNKNOWN = new Prefetch(-1, 0, 0, 0, 0);

  /**
   * A barrier that takes at least this long counts as slow. That is typical when Redis syncs to
   * disk once a second.
   */
  static final long SLOW_BARRIER_MILLIS = 100;

  /**
   * Limits the total size of prefetched items and their outputs. The worker's heap holds each of
   * them twice.
   */
  static final long MAX_BYTES = 16L << 20;

  /**
   * Limits the number of prefetched chunks. If the worker is lost, all their items must be granted
   * again one at a time.
   */
  private static final int MAX_CHUNKS = 16;

  /**
   * How many items of a sorted Job each slot finishes before anything is prefetched. They are the
   * longest, even if one ends early, and prefetched items would start by index instead of by
   * weight.
   */
  static final long SORTED_ITEMS_PER_SLOT = 16;

  private static final int CHUNKS_PER_SLOT = 8;

  private static final long SINGLE_ITEMS_PER_SLOT = 32;
  private static final int MAX_AWAITING_BARRIER = 8_192;
  private static final int BARRIERS_AVERAGED = 4;
  private static final int FIRST_STEP = 8;
  private static final int GROWTH_FACTOR = 2;
  private static final int MIN_ITEMS_AVERAGED = 16;
  private static final long MAX_LINGER_MILLIS = 20;

  /**
   * While few items wait for a slot, events are collected for at most 1/8 of the time that the
   * prefetched work takes, because each item is delayed by that four times: on delivery, claim,
   * commit and barrier.
   */
  private static final int LINGER_DIVISOR = 8;

  /** The limit on collecting events while every slot has items waiting for it. */
  private static final long MAX_SUPPLIED_LINGER_MILLIS = 50;

  private static final long NANOS_PER_MICRO = 1_000;
  static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * Returns a copy whose averages include {@code items} finished items, which took {@code micros}
   * and had {@code bytes} of input and output in total. The averages span as many items as are
   * prefetched: only their total time matters, and one short handler that had to wait for a CPU
   * says nothing about the others.
   */
  Prefetch ended(int items, long micros, long bytes, long now) {
    long nanos = micros * NANOS_PER_MICRO / items;
    long size = bytes / items;
    long averaged = Math.max(1, Math.max(MIN_ITEMS_AVERAGED, ahead) / items);
    boolean first = meanNanos < 0;
    long meanTime = first ? nanos : meanNanos + (nanos - meanNanos) / averaged;
    long meanSize = first ? size : meanBytes + (size - meanBytes) / averaged;
    return new Prefetch(meanTime, meanSize, ahead, now, barrierMillis);
  }

  /**
   * Returns a copy that prefetches as many messages as fit the time and memory limits. For single
   * items, the number grows only while at least half of it is in use, because unused credit may
   * deliver as many chunks, which would all have to be requeued.
   *
   * @param items the number of items per message: 1, or the chunk size
   * @param leasedItems the number of messages that the worker holds now
   */
  Prefetch fitted(int items, int leasedItems, WorkerSettings settings) {
    if (meanNanos < 0) {
      return this;
    }
    boolean chunks = items > 1;
    long room = settings.batchMillis() * NANOS_PER_MILLI * settings.slots();
    long fitting = Math.min(room / Math.max(1, meanNanos), MAX_BYTES / Math.max(1, meanBytes));
    int used = Math.max(FIRST_STEP, leasedItems > ahead / 2 ? GROWTH_FACTOR * ahead : ahead);
    int singles = Math.min(used, maxSingleItems(settings.slots()));
    int maxChunks = Math.min(MAX_CHUNKS, CHUNKS_PER_SLOT * settings.slots());
    int max = Math.min(chunks ? maxChunks : singles, settings.maxAhead());
    // Slots idle between two chunks unless the next one waits, so one may exceed the time limit.
    boolean oneFits = items * meanNanos <= 3 * room && items * meanBytes <= MAX_BYTES;
    int next =
        chunks
            ? ahead(Math.max(fitting / items, oneFits ? 1 : 0), 1, max)
            : ahead(fitting, firstStep(settings), max);
    return new Prefetch(meanNanos, meanBytes, next, lastProgressAt, barrierMillis);
  }

  /**
   * Returns the smallest number of single items that is worth prefetching: one for each slot.
   *
   * <p>A worker with one slot waits for a larger step. When it dies, its running item normally
   * loses an attempt, whereas a prefetched item is repeated for free. Earlier prefetching would
   * therefore repeat items despite {@code --max-attempts 1}.
   */
  private static int firstStep(WorkerSettings settings) {
    return settings.slots() > 1 ? Math.min(settings.slots(), FIRST_STEP) : FIRST_STEP;
  }

  /**
   * Returns the maximum number of single items to prefetch. It is enough to keep each slot busy
   * while the servers sync to disk, but limited by memory, because the same credit may deliver that
   * many chunks.
   */
  int maxSingleItems(int slots) {
    long chunksFitting = 2 * MAX_BYTES / Chunk.SIZE / Math.max(1, meanBytes);
    return (int)
        Math.max(2 * SINGLE_ITEMS_PER_SLOT, Math.min(SINGLE_ITEMS_PER_SLOT * slots, chunksFitting));
  }

  /**
   * Returns the new prefetch count: the largest step that does not exceed {@code fitting}. The
   * count is lowered only when it is far too high, so that it does not change with every item.
   */
  private int ahead(long fitting, int firstStep, int max) {
    int step = 0;
    for (long next = firstStep; next <= fitting && step < max; next *= GROWTH_FACTOR) {
      step = (int) Math.min(next, max);
    }
    boolean isAllowed = ahead <= max && ahead >= Math.min(firstStep, max);
    return step < ahead && isAllowed && fitting >= ahead / 2 ? ahead : step;
  }

  Prefetch moved(long now) {
    return new Prefetch(meanNanos, meanBytes, ahead, now, barrierMillis);
  }

  /**
   * Returns a copy that prefetches nothing and assumes that items are slow. Used when one item
   * takes longer than all prefetched items were expected to, or when an item is suspect.
   */
  Prefetch stalled(WorkerSettings settings, long now) {
    long all = settings.batchMillis() * NANOS_PER_MILLI * settings.slots();
    return new Prefetch(Math.max(meanNanos, all), meanBytes, 0, now, barrierMillis);
  }

  Prefetch withNothingAhead() {
    return new Prefetch(meanNanos, meanBytes, 0, lastProgressAt, barrierMillis);
  }

  Prefetch barrier(long millis) {
    long mean = barrierMillis + (millis - barrierMillis) / BARRIERS_AVERAGED;
    return new Prefetch(meanNanos, meanBytes, ahead, lastProgressAt, mean);
  }

  Prefetch slow() {
    return new Prefetch(meanNanos, meanBytes, ahead, lastProgressAt, SLOW_BARRIER_MILLIS);
  }

  /**
   * Returns true if barriers are so slow that a slot should not wait for its last item to become
   * durable.
   */
  boolean slowBarrier() {
    return barrierMillis >= SLOW_BARRIER_MILLIS;
  }

  /**
   * Returns how many finished items may wait for a slow barrier without blocking new deliveries, or
   * 0 if barriers are fast.
   */
  int maxAwaitingBarrier() {
    return slowBarrier()
        ? (int) Math.min(MAX_AWAITING_BARRIER, MAX_BYTES / Math.max(1, meanBytes))
        : 0;
  }

  /**
   * Returns how long the worker collects events before it takes a step. The time grows with the
   * number of {@code granted} items that are waiting for a slot.
   */
  long lingerMillis(int granted, WorkerSettings settings) {
    long work = granted * meanNanos / settings.slots() / NANOS_PER_MILLI;
    long brief = Math.min(work / LINGER_DIVISOR, MAX_LINGER_MILLIS);
    // Each step costs up to four requests. Even if all running items end now, no slot is idle
    // before the whole rounds of waiting items have run, so half of that time can be spared.
    long rounds = granted / settings.slots();
    long supplied = Math.min(rounds * meanNanos / NANOS_PER_MILLI / 2, MAX_SUPPLIED_LINGER_MILLIS);
    return Math.max(0, Math.max(brief, supplied));
  }

  /**
   * Returns the time at which prefetched items count as stalled if no handler has finished by then.
   * The limit is longer when the worker holds chunks.
   */
  long stallDeadline(boolean chunks, WorkerSettings settings) {
    return lastProgressAt + (chunks ? settings.chunks().limitMillis() : 2 * settings.batchMillis());
  }
}
