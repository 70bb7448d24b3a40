package io.gleaner.worker.state;

/**
 * How a worker treats the leases of its items.
 *
 * @param maxMillis the length to which a lease may grow; 0 if leases keep the Job's length
 */
public record LeaseTerms(long maxMillis, Expiry expiry) {
  /** The terms of a worker that was started by hand, without options. */
  public static final LeaseTerms FIXED = new LeaseTerms(0, Expiry.STOP);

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
