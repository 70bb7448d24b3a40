package io.gleaner.worker.state;

/** The reasons why a worker may not claim or start an item although it has a free slot. */
final class Admission {
  /** True while the worker's run is out of sight, so that it takes no new items. */
  private boolean orphaned;

  /**
   * No item is claimed before this time, because too many results wait to be collected or the
   * ledger is overloaded.
   */
  private long claimsPausedUntil;

  /** The Job's rate limit lets this worker start no item before this time. */
  private long turnAt;

  /** The ledger grants this worker's host nothing before this time. */
  private long hostPausedUntil;

  /** No retry is claimed early before this time, because the ledger has refused one. */
  private long earlyRetriesFrom;

  private boolean leftOutReported;

  /** The highest fencing token under which the worker has started a handler, or 0. */
  private long lastStartedToken;

  /** True once a handler was stopped because its lease could not be renewed in time. */
  private boolean lostLease;

  /** How many grants in a row the worker has returned because they came too slowly. */
  private int slowGrants;

  /** How many {@link WorkerEvent.SlotsHeld} events the worker has not answered yet. */
  private int holds;

  private Isolation.Neighbours neighbours = Isolation.Neighbours.NONE;

  Admission copy() {
    Admission copy = new Admission();
    copy.neighbours = neighbours;
    copy.orphaned = orphaned;
    copy.claimsPausedUntil = claimsPausedUntil;
    copy.turnAt = turnAt;
    copy.earlyRetriesFrom = earlyRetriesFrom;
    copy.hostPausedUntil = hostPausedUntil;
    copy.leftOutReported = leftOutReported;
    copy.lastStartedToken = lastStartedToken;
    copy.lostLease = lostLease;
    copy.slowGrants = slowGrants;
    copy.holds = holds;
    return copy;
  }

  boolean orphaned() {
    return orphaned;
  }

  long claimsPausedUntil() {
    return claimsPausedUntil;
  }

  long turnAt() {
    return turnAt;
  }

  long earlyRetriesFrom() {
    return earlyRetriesFrom;
  }

  void pauseEarlyRetries(long until) {
    earlyRetriesFrom = until;
  }

  long hostPausedUntil() {
    return hostPausedUntil;
  }

  long lastStartedToken() {
    return lastStartedToken;
  }

  boolean lostLease() {
    return lostLease;
  }

  int slowGrants() {
    return slowGrants;
  }

  int holds() {
    return holds;
  }

  Isolation.Neighbours neighbours() {
    return neighbours;
  }

  void setNeighbours(Isolation.Neighbours latest) {
    neighbours = latest;
  }

  void addHold() {
    holds++;
  }

  void releaseHolds() {
    holds = 0;
  }

  void setOrphaned(boolean runOutOfSight) {
    orphaned = runOutOfSight;
  }

  /** Replaces the pause of claims. A time that has passed ends the pause. */
  void pauseClaims(long until) {
    claimsPausedUntil = until;
  }

  void extendClaimPause(long until) {
    claimsPausedUntil = Math.max(claimsPausedUntil, until);
  }

  void awaitTurn(long time) {
    turnAt = time;
  }

  void pauseHost(long until) {
    hostPausedUntil = until;
  }

  /** Ends the waits for the rate limit and the host, which the change may have made obsolete. */
  void jobChanged() {
    turnAt = 0;
    hostPausedUntil = 0;
  }

  /** Returns true on the first call only, so that the user hears once that the host is left out. */
  boolean reportLeftOut() {
    boolean first = !leftOutReported;
    leftOutReported = true;
    return first;
  }

  void started(long token) {
    lastStartedToken = token;
  }

  void leaseRanOut() {
    lostLease = true;
  }

  /**
   * Decides whether to start a single item whose claim took this long. A worker that has lost a
   * lease before starts it only if the ledger answered quickly, because it would probably be
   * stopped as well. Each refusal allows a slower answer, so a slow link cannot stall the Job.
   */
  boolean admit(long claimMillis, long leaseMillis) {
    long limit = leaseMillis / 8 + leaseMillis * slowGrants / 64;
    boolean admitted = !lostLease || claimMillis <= limit;
    slowGrants = admitted ? 0 : slowGrants + 1;
    return admitted;
  }
}
