package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Workload;

/**
 * The wait of an item between the loss of its worker and its next attempt.
 *
 * @param way how the worker was lost
 * @param index the item's index
 * @param millis the time from the loss to the start of the next attempt
 * @param idleMillis the final part of that time, in which another worker had a free slot and
 *     started no other item
 * @param alone whether no other fault interfered
 */
public record Takeover(Way way, int index, long millis, long idleMillis, boolean alone) {
  /** How a worker was lost. */
  public enum Way {
    /** The worker was killed, and its launcher noticed. */
    WATCHED,
    /** The worker was killed, and no launcher could notice. */
    UNWATCHED,
    /** The worker was frozen for longer than the lease. */
    FROZEN,
    /** A run's local worker was frozen. It gets one more heartbeat to renew an expired lease. */
    FROZEN_LOCAL,
    /** Nobody saw the worker die, and the item's lease may have grown. */
    EXTENDED;

    private static final long WATCHED_MILLIS = 1_000;

    /** Returns how long the item may wait for its next attempt while another worker is idle. */
    public long boundMillis(long leaseMillis) {
      return switch (this) {
        case WATCHED -> WATCHED_MILLIS;
        case UNWATCHED, FROZEN -> leaseMillis + leaseMillis / 3;
        case FROZEN_LOCAL -> leaseMillis + 2 * leaseMillis / 3;
        case EXTENDED -> Workload.MAX_LEASES * leaseMillis + 2 * leaseMillis / 3;
      };
    }
  }
}
