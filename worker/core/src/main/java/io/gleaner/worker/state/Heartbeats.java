package io.gleaner.worker.state;

/**
 * The timing of a worker's heartbeats. Until the worker is registered, its attempts to register
 * take their place.
 */
final class Heartbeats {
  /** A worker without a lease waits this many round trips between heartbeats, if that is longer. */
  private static final int IDLE_ROUND_TRIPS = 32;

  private static final long MAX_IDLE_PAUSE_MILLIS = 60_000;

  /** Limits how often new grants bring the next heartbeat forward. */
  private static final long MIN_GAP_MILLIS = 100;

  /** The due time of a heartbeat that no pause may delay. */
  private static final long AT_ONCE = Long.MIN_VALUE / 2;

  private long dueAt;
  private long lastSentAt;

  /** How long the ledger took to answer the last heartbeat. */
  private long roundTripMillis;

  /** The ledger is overloaded, so no heartbeat is sent before this time unless a lease needs it. */
  private long pausedUntil;

  Heartbeats copy() {
    Heartbeats copy = new Heartbeats();
    copy.dueAt = dueAt;
    copy.lastSentAt = lastSentAt;
    copy.roundTripMillis = roundTripMillis;
    copy.pausedUntil = pausedUntil;
    return copy;
  }

  long dueAt() {
    return dueAt;
  }

  long pausedUntil() {
    return pausedUntil;
  }

  boolean isPaused(long now) {
    return now < pausedUntil && dueAt != AT_ONCE;
  }

  /** Returns the time to leave between requests that are not urgent, given the ledger's speed. */
  long idleGapMillis() {
    return IDLE_ROUND_TRIPS * roundTripMillis;
  }

  void scheduleAt(long time) {
    dueAt = time;
  }

  /** Brings the next heartbeat forward to this time, unless it is due earlier. */
  void scheduleBy(long time) {
    dueAt = Math.min(dueAt, time);
  }

  /** Brings the next heartbeat forward to shortly after the last one. */
  void scheduleSoon() {
    scheduleBy(lastSentAt + MIN_GAP_MILLIS);
  }

  /** Makes the next heartbeat due now, even if heartbeats are paused. */
  void scheduleAtOnce() {
    dueAt = AT_ONCE;
  }

  void sent(long now, long intervalMillis) {
    lastSentAt = now;
    dueAt = now + intervalMillis;
  }

  void answered(long sentAt, long now) {
    // The shorter of two round trips is used, so that a single stall causes no pause.
    long shorter = Math.min(now - sentAt, roundTripMillis);
    roundTripMillis = now - sentAt;
    pausedUntil = sentAt + Math.min(IDLE_ROUND_TRIPS * shorter, MAX_IDLE_PAUSE_MILLIS);
  }
}
