package io.gleaner.worker.state;

/**
 * What a worker is told at its start.
 *
 * @param id new at every process start
 * @param uid the Job's uid; empty to take the Job that is open under the name
 * @param slots how many items it runs at once
 * @param graceMillis how long a handler has between TERM and KILL
 * @param maxParked how many deliveries it keeps aside before it takes no more
 * @param maxItems after so many items that it ran to their end (done, or a dead letter) it leaves
 * @param pollMillis how often it looks for what it waits for, when nobody tells it
 * @param maxAhead how many short items it takes at most beyond those that run
 * @param batchMillis how long these may take together, by the measured time of its handlers
 */
public record WorkerSettings(
    String id,
    String host,
    long pid,
    String uid,
    int slots,
    long graceMillis,
    int maxParked,
    long maxItems,
    long pollMillis,
    int maxAhead,
    long batchMillis) {
  /** The {@link #maxItems} of a worker that stays until the Job's end. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  // What the settings of these names are unless somebody says otherwise.
  public static final int DEFAULT_MAX_PARKED = 200;
  public static final int DEFAULT_MAX_AHEAD = 256;
  public static final long DEFAULT_BATCH_MILLIS = 250;
  public static final long DEFAULT_POLL_MILLIS = 500;

  /** How long the items of a chunk may take together, before others get what is left of it. */
  public long longestChunkMillis() {
    return 4 * batchMillis;
  }
}
