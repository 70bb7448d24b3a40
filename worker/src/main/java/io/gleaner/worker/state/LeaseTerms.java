package io.gleaner.worker.state;

/**
 * How a worker treats the leases of its items.
 *
 * @param maxMillis the length to which a lease may grow; 0 if leases keep the Job's length
 */
public record LeaseTerms(long maxMillis, Expiry expiry) {
  /** The terms of a worker that was started by hand, without options. */
  public static final LeaseTerms FIXED = new LeaseTerms(0, Expiry.STOP);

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
    ASK_AFTER_PAUSE
  }
}
