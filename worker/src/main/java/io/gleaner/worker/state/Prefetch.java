package io.gleaner.worker.state;

import io.gleaner.item.Chunk;

/**
 * Decides how many items a worker claims in addition to those it is running. It prefetches nothing while items are slow, and more the shorter they are. The prefetched work never takes more than a fraction of a second, and its items and outputs fit in a small heap. The number changes in steps, because each change opens a queue consumer.
 * @param meanNanos the moving average of a handler's run time, or -1 if no handler has finished yet
 * @param meanBytes the moving average of the size of an item plus its output
 * @param ahead the number of messages (items or chunks) to prefetch
 * @param movedAt the time at which a handler last finished, or was started while none was running
 * @param barrierMillis the moving average of the time that a durability barrier takes
 */
record Prefetch(long meanNanos, long meanBytes, int ahead, long movedAt, long barrierMillis) {
  static final Prefetch UNKNOWN = new Prefetch(-1, 0, 0, 0, 0);

  /**
   * A barrier that takes at least this long counts as slow. That is typical when Redis syncs to disk once a second.
   */
  static final long SLOW_BARRIER_MILLIS = 100;

  /**
   * Limits the total size of prefetched items and their outputs. The worker's heap holds each of them twice.
   */
  static final long MOST_BYTES = 16L << 20;

  /**
   * Limits the number of prefetched chunks. If the worker is lost, all their items must be granted again one at a time.
   */
  private static final int MOST_CHUNKS = 8;

  private static final long SINGLES_A_SLOT = 32;
  private static final int MOST_BEHIND = 8_192;
  private static final int BARRIERS_AVERAGED = 4;
  private static final int FIRST_STEP = 8;
  private static final int STEP = 2;
  private static final int FEWEST_AVERAGED = 16;
  private static final long LONGEST_LINGER_MILLIS = 20;

  /**
   * Events are collected for at most 1/8 of the time that the prefetched work takes, because each item is delayed by that four times: on delivery, claim, commit and barrier.
   */
  private static final int LINGERS_AHEAD = 8;

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * Returns a copy whose averages include {@code items} finished items, which took {@code micros} and had {@code bytes} of input and output in total. The averages span as many items as are prefetched: only their total time matters, and one short handler that had to wait for a CPU says nothing about the others.
   */
  Prefetch ended(int items, long micros, long bytes, long now) {
    long nanos = micros * NANOS_PER_MICRO / items;
    long size = bytes / items;
    long averaged = Math.max(1, Math.max(FEWEST_AVERAGED, ahead) / items);
    boolean first = meanNanos < 0;
    long meanTime = first ? nanos : meanNanos + (nanos - meanNanos) / averaged;
    long meanSize = first ? size : meanBytes + (size - meanBytes) / averaged;
    return new Prefetch(meanTime, meanSize, ahead, now, barrierMillis);
  }

  /**
   * Returns a copy that prefetches as many messages as fit the time and memory limits. For single items, the number grows only while at least half of it is in use, because unused credit may deliver as many chunks, which would all have to be requeued.
   * @param items the number of items per message: 1, or the chunk size
   * @param inHand the number of messages that the worker holds now
   */
  Prefetch fitted(int items, int inHand, WorkerSettings settings) {
    if (meanNanos < 0) {
      return this;
    }
    boolean chunks = items > 1;
    long room = settings.batchMillis() * NANOS_PER_MILLI * settings.slots();
    long fitting = Math.min(room / Math.max(1, meanNanos), MOST_BYTES / Math.max(1, meanBytes));
    int used = Math.max(FIRST_STEP, inHand > ahead / 2 ? STEP * ahead : ahead);
    int singles = Math.min(used, mostSingles(settings.slots()));
    int most = Math.min(chunks ? MOST_CHUNKS : singles, settings.maxAhead());
    int next = chunks ? ahead(fitting / items, 1, most) : ahead(fitting, FIRST_STEP, most);
    return new Prefetch(meanNanos, meanBytes, next, movedAt, barrierMillis);
  }

  /**
   * Returns the maximum number of single items to prefetch. It is enough to keep each slot busy while the servers sync to disk, but limited by memory, because the same credit may deliver that many chunks.
   */
  private int mostSingles(int slots) {
    long chunksFitting = 2 * MOST_BYTES / Chunk.SIZE / Math.max(1, meanBytes);
    return (int) Math.max(2 * SINGLES_A_SLOT, Math.min(SINGLES_A_SLOT * slots, chunksFitting));
  }

  /**
   * Returns the new prefetch count: the largest step that does not exceed {@code fitting}. The count is lowered only when it is far too high, so that it does not change with every item.
   */
  private int ahead(long fitting, int firstStep, int most) {
    int step = 0;
    for (long next = firstStep; next <= fitting && step < most; next *= STEP) {
      step = (int) Math.min(next, most);
    }
    return step < ahead && ahead <= most && fitting >= ahead / 2 ? ahead : step;
  }

  Prefetch moved(long now) {
    return new Prefetch(meanNanos, meanBytes, ahead, now, barrierMillis);
  }

  /**
   * Returns a copy that prefetches nothing and assumes that items are slow. Used when one item takes longer than all prefetched items were expected to, or when an item is suspect.
   */
  Prefetch stalled(WorkerSettings settings, long now) {
    long all = settings.batchMillis() * NANOS_PER_MILLI * settings.slots();
    return new Prefetch(Math.max(meanNanos, all), meanBytes, 0, now, barrierMillis);
  }

  Prefetch barrier(long millis) {
    long mean = barrierMillis + (millis - barrierMillis) / BARRIERS_AVERAGED;
    return new Prefetch(meanNanos, meanBytes, ahead, movedAt, mean);
  }

  Prefetch slow() {
    return new Prefetch(meanNanos, meanBytes, ahead, movedAt, SLOW_BARRIER_MILLIS);
  }

  /**
   * Returns true if barriers are so slow that a slot should not wait for its last item to become durable.
   */
  boolean slowBarrier() {
    return barrierMillis >= SLOW_BARRIER_MILLIS;
  }

  /**
   * Returns how many finished items may wait for a slow barrier without blocking new deliveries, or 0 if barriers are fast.
   */
  int behind() {
    return slowBarrier() ? (int) Math.min(MOST_BEHIND, MOST_BYTES / Math.max(1, meanBytes)) : 0;
  }

  /**
   * Returns how long the worker collects events before it takes a step. The time grows with the number of {@code granted} items that are waiting for a slot.
   */
  long lingerMillis(int granted, WorkerSettings settings) {
    long work = granted * meanNanos / settings.slots() / NANOS_PER_MILLI;
    return Math.max(0, Math.min(work / LINGERS_AHEAD, LONGEST_LINGER_MILLIS));
  }

  /**
   * Returns the time at which prefetched items count as stalled if no handler has finished by then. The limit is longer when the worker holds chunks.
   */
  long patientUntil(boolean chunks, WorkerSettings settings) {
    return movedAt + (chunks ? settings.longestChunkMillis() : 2 * settings.batchMillis());
  }
}
