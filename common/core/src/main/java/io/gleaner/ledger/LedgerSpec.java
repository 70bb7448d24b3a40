package io.gleaner.ledger;

import io.gleaner.item.Chunk;
import io.gleaner.retry.RetryPolicy;
import java.time.Duration;

/**
 * The settings of a Job that the ledger needs to apply its rules. They are stored when the Job is
 * opened.
 *
 * @param parameters the rest of the Job's identity, such as its command or handler, as one
 *     canonical text, which only {@link LedgerParameters} reads and writes. Opening an existing Job
 *     with a different text is refused.
 * @param leaseMillis how long a lease lasts without a heartbeat
 * @param retry how often and after what delay a failed item is retried
 * @param maxFailedItems the Job fails as soon as it has more dead letters than this; {@link #UNSET}
 *     for no limit
 * @param tolerateFailedItems the maximum number of dead letters with which the Job still counts as
 *     complete; {@link #UNSET} means 0
 * @param activeDeadlineMillis the Job fails if it is still active this long after it was opened;
 *     {@link #UNSET} for no deadline
 * @param maxWaitingResultBytes nothing is granted while the uncollected results have this size or
 *     more; {@link #UNSET} for no limit
 * @param speculate true if idle workers start backup attempts of the longest-running items. The
 *     first attempt to decide an item wins.
 * @param chunk the number of items in a {@link Chunk}, or 0 if every item has its own message
 * @param stepMicros the interval between the starts of attempts across all workers, in
 *     microseconds; 0 for no rate limit
 */
public record LedgerSpec(
    String parameters,
    long leaseMillis,
    RetryPolicy retry,
    long maxFailedItems,
    long tolerateFailedItems,
    long activeDeadlineMillis,
    long maxWaitingResultBytes,
    boolean speculate,
    int chunk,
    long stepMicros) {
  /** The value of a limit that was not set. */
  public static final long UNSET = -1;

  /**
   * The maximum number of items in a Job. The ledger keeps one bit for each item, and readers load
   * those bits into one {@link java.util.BitSet}, which cannot hold more.
   */
  public static final long MAX_ITEMS = Integer.MAX_VALUE;

  /**
   * How often an item is given back an attempt that ended through no fault of its own. The limit
   * ensures that every Job ends.
   */
  public static final int MAX_REFUNDS = 5;

  /** How often an item may be stopped at no cost after it has saved a checkpoint. */
  public static final int MAX_CONTINUATIONS = 100;

  /** The default lease duration, in milliseconds. */
  public static final long DEFAULT_LEASE_MILLIS = 15_000;

  /**
   * The minimum lease duration. AMQP heartbeat intervals are whole seconds, and three of them must
   * fit into one lease.
   */
  public static final Duration MIN_LEASE = Duration.ofSeconds(3);

  /** The default limit on uncollected results: 64 MiB. */
  public static final long DEFAULT_MAX_WAITING_RESULT_BYTES = 64L << 20;

  /**
   * Returns how long a worker relies on a lease that is not extended. Heartbeats and the settling
   * after a Redis restart follow this time, so they stay short however long the leases are.
   */
  public long shortLeaseMillis() {
    return speculate ? leaseMillis : Math.min(leaseMillis, DEFAULT_LEASE_MILLIS);
  }

  /** Returns whether the ledger keeps no results. */
  public boolean discardsResults() {
    return LedgerParameters.of(this).discardsResults();
  }

  /** Returns whether the Job lives wholly on the servers; see {@link Submission}. */
  public boolean isSubmitted() {
    return LedgerParameters.of(this).isSubmitted();
  }

  /** Returns whether 0.7.0 has submitted the Job, which then keeps the rules of that release. */
  public boolean isSubmittedBy070() {
    return isSubmitted() && !LedgerParameters.of(this).input().strict();
  }

  /** Returns true if the Job starts its longest items first. */
  public boolean sortsItems() {
    return LedgerParameters.of(this).order().isPresent();
  }

  /** Returns true if a handler does the items, and not a command for each. */
  public boolean hasHandler() {
    return LedgerParameters.of(this).hasHandler();
  }

  /** Returns true if the items are the rows of a CSV table. */
  public boolean isTable() {
    return LedgerParameters.of(this).itemFormat().equals("csv");
  }

  /**
   * Returns the uid of the first version of the Job whose checkpoints this one may use, given this
   * Job's own uid.
   */
  public String lineage(String uid) {
    String stored = LedgerParameters.of(this).input().lineage();
    return stored.isEmpty() ? uid : stored;
  }

  /** Returns whether the Job may use the checkpoints of an earlier version. */
  public boolean hasLineage() {
    return !lineage("").isEmpty();
  }

  /**
   * Returns whether an update has made this Job, which then numbers only the items that must run.
   */
  public boolean isRenumbered() {
    return LedgerParameters.of(this).input().updated();
  }

  /** Returns how many done items of the list an update has left out of this Job. */
  public long keptItems() {
    return LedgerParameters.of(this).input().kept();
  }

  /** Returns a copy with other {@link #parameters}. */
  public LedgerSpec withParameters(String other) {
    return new LedgerSpec(
        other,
        leaseMillis,
        retry,
        maxFailedItems,
        tolerateFailedItems,
        activeDeadlineMillis,
        maxWaitingResultBytes,
        speculate,
        chunk,
        stepMicros);
  }

  /** Returns a copy whose chunks have this many items; 0 means no chunks. */
  public LedgerSpec withChunk(int items) {
    return new LedgerSpec(
        parameters,
        leaseMillis,
        retry,
        maxFailedItems,
        tolerateFailedItems,
        activeDeadlineMillis,
        maxWaitingResultBytes,
        speculate,
        items,
        stepMicros);
  }

  /** Returns a copy with this time between two starts; 0 means no rate limit. */
  public LedgerSpec withStepMicros(long micros) {
    return new LedgerSpec(
        parameters,
        leaseMillis,
        retry,
        maxFailedItems,
        tolerateFailedItems,
        activeDeadlineMillis,
        maxWaitingResultBytes,
        speculate,
        chunk,
        micros);
  }

  /**
   * Returns true if the Job has a rate limit. Its items are then published and claimed one at a
   * time, so that the ledger controls every start.
   */
  public boolean hasRate() {
    return stepMicros > 0;
  }

  /** Returns true if the Job has a rate limit, or if an attempt may pause it. */
  public boolean paced() {
    return hasRate() || retry.failures().pauses() || isSubmitted();
  }
}
