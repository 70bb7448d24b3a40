package io.gleaner.ledger;

import io.gleaner.item.Chunk;
import io.gleaner.retry.RetryPolicy;
import java.time.Duration;

/**
 * What the ledger must know of a Job to apply its rules; fixed when the Job is opened.
 *
 * @param parameters everything else that makes this Job this Job (command, handler), in one
 *     canonical text: opening the same name with another text is refused
 * @param leaseMillis how long a lease lasts without a heartbeat
 * @param retry attempts and delays of an item
 * @param maxFailedItems one more dead letter than this ends the Job at once, unless {@link #UNSET}
 * @param tolerateFailedItems with so many dead letters the Job is still complete; {@link #UNSET} is
 *     0
 * @param activeDeadlineMillis the Job fails so long after its opening, unless {@link #UNSET}
 * @param maxWaitingResultBytes above so many bytes of uncollected results nothing is granted,
 *     unless {@link #UNSET}
 * @param speculate whether idle workers start what runs longest once more; the first outcome counts
 * @param chunk how many items a {@link Chunk} has; 0 where each item has a message of its own
 * @param stepMicros the time from one start of an attempt to the next, in microseconds, for all
 *     workers together; 0 where there is no such rate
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
  /** A limit that was not set. */
  public static final long UNSET = -1;

  /**
   * Items have smaller indexes than this: the ledger has one bit for each, and whoever asks which
   * of them have ended reads them as one {@link java.util.BitSet}, which has no more.
   */
  public static final long MAX_ITEMS = Integer.MAX_VALUE;

  /** The default lease. */
  public static final long DEFAULT_LEASE_MILLIS = 15_000;

  /** AMQP counts heartbeats in whole seconds, and three must fit into a lease. */
  public static final Duration SHORTEST_LEASE = Duration.ofSeconds(3);

  /** The default limit on uncollected results: 64 MiB. */
  public static final long DEFAULT_MAX_WAITING_RESULT_BYTES = 64L << 20;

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

  /**
   * Whether there may be a time at which nothing is to start: then items are published and taken
   * one by one, so that each start can be asked for.
   */
  public boolean paced() {
    return stepMicros > 0 || retry.failures().pauses();
  }
}
