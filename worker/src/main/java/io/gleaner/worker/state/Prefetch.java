package io.gleaner.worker.state;

import io.gleaner.item.Chunk;

/**
 * How many items a worker takes beyond those that run: none while items are coarse, and more the
 * shorter they are, so that the work ahead is never longer than a fraction of a second, nor its
 * items and outputs larger than a part of a small heap. In steps, since each change costs a
 * consumer.
 *
 * @param meanNanos how long a handler took, the last ones counting most; −1 if none has ended yet
 * @param meanBytes how large an item and its output were, in the same way
 * @param movedAt when a handler ended last, or one was started while none ran
 * @param barrierMillis how long a barrier takes, the last ones counting most
 */
record Prefetch(long meanNanos, long meanBytes, int ahead, long movedAt, long barrierMillis) {
  static final Prefetch UNKNOWN = new Prefetch(-1, 0, 0, 0, 0);

  /** From here on a barrier is slow, as Redis' are that syncs once a second. */
  static final long SLOW_BARRIER_MILLIS = 100;

  /** The most that is taken ahead, in bytes: a worker's heap holds each item and output twice. */
  static final long MOST_BYTES = 16L << 20;

  /** Of chunks: what is granted ahead is granted again one by one, if its worker is lost. */
  private static final int MOST_CHUNKS = 8;

  private static final long SINGLES_A_SLOT = 32;
  private static final int MOST_BEHIND = 8_192;
  private static final int BARRIERS_AVERAGED = 4;
  private static final int FIRST_STEP = 8;
  private static final int STEP = 2;
  private static final int FEWEST_AVERAGED = 16;
  private static final long LONGEST_LINGER_MILLIS = 20;

  /** An item is on its way four times: to the worker, claimed, committed, behind a barrier. */
  private static final int LINGERS_AHEAD = 8;

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * After so many items, which took so long and are so large together with their outputs. The means
   * are over as many as are taken ahead: it is their sum that must not be long, and of short
   * handlers one that waited for a processor says nothing of the others.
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
   * Takes as many messages ahead, of so many items each, as fit; of chunks never many. Of single
   * items a step more only when the last is in use: credit that is left over may bring as many
   * chunks, which all go back.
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
   * Enough for each slot to bridge the servers' syncs; but that credit may bring as many chunks.
   */
  private int mostSingles(int slots) {
    long chunksFitting = 2 * MOST_BYTES / Chunk.SIZE / Math.max(1, meanBytes);
    return (int) Math.max(2 * SINGLES_A_SLOT, Math.min(SINGLES_A_SLOT * slots, chunksFitting));
  }

  /** Less only when it is far too many: otherwise it would go up and down with every item. */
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

  /** Something takes longer than all that was taken ahead should have. */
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

  /** Whether a slot would stand still for long, if it waited until its last item is durable. */
  boolean slowBarrier() {
    return barrierMillis >= SLOW_BARRIER_MILLIS;
  }

  /** So many items may wait for a slow barrier without taking the place of others. */
  int behind() {
    return slowBarrier() ? (int) Math.min(MOST_BEHIND, MOST_BYTES / Math.max(1, meanBytes)) : 0;
  }

  /** The more items its slots have, the longer a worker collects what happens for one step. */
  long lingerMillis(int granted, WorkerSettings settings) {
    long work = granted * meanNanos / settings.slots() / NANOS_PER_MILLI;
    return Math.max(0, Math.min(work / LINGERS_AHEAD, LONGEST_LINGER_MILLIS));
  }

  /** When items that still wait behind others have waited too long; chunks are never short. */
  long patientUntil(boolean chunks, WorkerSettings settings) {
    return movedAt + (chunks ? settings.longestChunkMillis() : 2 * settings.batchMillis());
  }
}
