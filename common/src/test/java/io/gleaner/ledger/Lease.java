package io.gleaner.ledger;

/**
 * An item's current lease.
 *
 * @param worker who holds it
 * @param token its fencing token
 * @param attempt what the item's attempts come to when this one fails, from 1
 * @param batch it was granted in a batch: whether its handler was started, only the worker knows
 * @param expiresAt on Redis' clock, milliseconds since the epoch
 * @param extended whether a Redis restart keeps it
 * @param pausable whether it is prolonged once when a claim finds it expired
 */
public record Lease(
    String worker,
    long token,
    int attempt,
    boolean batch,
    long expiresAt,
    boolean extended,
    boolean pausable) {
  /** Creates a lease that is not extended. */
  public Lease(String worker, long token, int attempt, boolean batch, long expiresAt) {
    this(worker, token, attempt, batch, expiresAt, false, false);
  }

  /** Returns this lease after a heartbeat, which never shortens it. */
  Lease renewed(long time, boolean extend) {
    return new Lease(
        worker, token, attempt, batch, Math.max(time, expiresAt), extended || extend, pausable);
  }

  Lease pausable(boolean may) {
    return new Lease(worker, token, attempt, batch, expiresAt, extended, may);
  }

  /** The same, until another time. */
  public Lease until(long time) {
    return new Lease(worker, token, attempt, batch, time, extended, pausable);
  }

  /** The same, counted as another attempt. */
  Lease counting(int number) {
    return new Lease(worker, token, number, batch, expiresAt, extended, pausable);
  }

  /** The same, or started at once where that is what is asked for now. */
  Lease in(boolean aBatch) {
    return new Lease(worker, token, attempt, batch && aBatch, expiresAt);
  }
}
