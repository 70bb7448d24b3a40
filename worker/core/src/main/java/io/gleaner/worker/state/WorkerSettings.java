package io.gleaner.worker.state;

import io.gleaner.item.ItemNames;

/**
 * The settings of a worker, which are fixed when it starts.
 *
 * @param id the worker's id, which is different for every process
 * @param uid the Job's uid, or empty to accept whichever Job currently has the name
 * @param keepsItems true if items save checkpoints on this host's own disk, and so prefer it
 * @param slots how many items the worker runs at once
 * @param graceMillis the time between SIGTERM and SIGKILL when a handler is stopped
 * @param maxParked how many deliveries may be parked before the worker stops taking new ones; see
 *     {@link ParkingRoom}
 * @param maxItems how many items the worker finishes (as done or as dead letters) before it exits
 * @param pollMillis how often the worker polls the ledger for a change if no notification arrives
 * @param maxAhead the maximum number of items to prefetch in addition to the running ones
 * @param batchMillis the maximum time that the prefetched items may take together, estimated from
 *     earlier items
 * @param memoryShares how many items fit into the memory if all state the same amount, and
 *     otherwise 0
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
    long batchMillis,
    LeaseTerms leases,
    boolean keepsItems,
    ItemNames names,
    int memoryShares) {
  /** The {@link #maxItems} of a worker that stays until the Job's end. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  // The defaults of the settings with the same names.
  public static final int DEFAULT_MAX_PARKED = 10_000;
  public static final int DEFAULT_MAX_AHEAD = 256;
  public static final long DEFAULT_BATCH_MILLIS = 250;
  public static final long DEFAULT_POLL_MILLIS = 500;

  /** Creates the settings for a Job that has no key and states no memory. */
  public WorkerSettings(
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
      long batchMillis,
      LeaseTerms leases,
      boolean keepsItems) {
    this(
        id,
        host,
        pid,
        uid,
        slots,
        graceMillis,
        maxParked,
        maxItems,
        pollMillis,
        maxAhead,
        batchMillis,
        leases,
        keepsItems,
        ItemNames.WITHOUT_KEY,
        0);
  }

  /** Returns the rules for running chunks, whose time limit is four times that of a batch. */
  public ChunkPolicy chunks() {
    return new ChunkPolicy(4 * batchMillis);
  }

  /**
   * Returns the settings for estimating the prefetch after a resize. They have at least one slot.
   */
  WorkerSettings withSlots(int count) {
    return count == slots
        ? this
        : new WorkerSettings(
            id,
            host,
            pid,
            uid,
            Math.max(1, count),
            graceMillis,
            maxParked,
            maxItems,
            pollMillis,
            maxAhead,
            batchMillis,
            leases,
            keepsItems,
            names,
            memoryShares);
  }
}
