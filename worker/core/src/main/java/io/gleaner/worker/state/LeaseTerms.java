package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerSpec;

/**
 * How a worker treats the leases of its items.
 *
 * @param maxMillis the length to which a lease may grow; 0 if leases keep the Job's length
 * @param yieldsToJob whether that length is only a default, which does not apply to a Job that has
 *     set its own lease
 */
public record LeaseTerms(long maxMillis, Expiry expiry, boolean yieldsToJob) {
  /** The terms of a worker whose leases do not grow. */
  public static final LeaseTerms FIXED = new LeaseTerms(0, Expiry.STOP);

  /** Creates terms that apply to any Job. */
  public LeaseTerms(long maxMillis, Expiry expiry) {
    this(maxMillis, expiry, false);
  }

  /** Returns the terms that apply to a Job. */
  public LeaseTerms in(LedgerSpec job) {
    boolean yields = yieldsToJob && job.leaseMillis() != LedgerSpec.DEFAULT_LEASE_MILLIS;
    return new LeaseTerms(yields ? 0 : maxMillis, expiry);
  }

  /** Returns true if only the guard may keep a command from running beyond its lease. */
  boolean pausesCommands() {
    return expiry == Expiry.PAUSE || expiry == Expiry.PAUSE_AFTER_SUSPENSION;
  }

  /** What happens to a handler whose lease runs out. */
  public enum Expiry {
    /** The handler is stopped. */
    STOP,
    /** The guard pauses the worker's commands until the ledger has said whether they may go on. */
    PAUSE,
    /**
     * The handler runs inside the worker, and cannot be paused on its own. It is stopped, but if
     * the whole worker was paused, the ledger first gets a moment to renew the lease.
     */
    ASK_AFTER_PAUSE,
    /**
     * The worker's commands are stopped, unless the whole worker was suspended. Then the guard
     * pauses them for long enough to reconnect and to ask the ledger whether they may go on.
     */
    PAUSE_AFTER_SUSPENSION
  }
}
