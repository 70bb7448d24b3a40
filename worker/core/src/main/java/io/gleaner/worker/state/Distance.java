package io.gleaner.worker.state;

/**
 * What a worker knows about the line to its servers, and how it makes up for a long or slow one.
 */
final class Distance {
  private static final long MIN_COMMIT_BYTES = 256L << 10;
  private static final long FIRST_COMMIT_BYTES = 1L << 20;

  /** Heartbeats travel behind commits, so those should not occupy the line for longer than this. */
  private static final long COMMIT_MILLIS = 500;

  /** The shortest round trip to the ledger, or 0 if the ledger is near. */
  private long roundTripMillis;

  /** How many {@link Spares} the worker wants. */
  private int spares;

  /** The time at which the worker stops wanting spares, unless a handler ends before. */
  private long sparesUntil;

  /** How many bytes the commits in flight may have. */
  private long commitBytes = FIRST_COMMIT_BYTES;

  Distance copy() {
    Distance copy = new Distance();
    copy.roundTripMillis = roundTripMillis;
    copy.spares = spares;
    copy.sparesUntil = sparesUntil;
    copy.commitBytes = commitBytes;
    return copy;
  }

  boolean isFar() {
    return roundTripMillis > 0;
  }

  long roundTripMillis() {
    return roundTripMillis;
  }

  int spares() {
    return spares;
  }

  long sparesUntil() {
    return sparesUntil;
  }

  long commitBytes() {
    return commitBytes;
  }

  void measured(long millis) {
    roundTripMillis = millis;
  }

  void wantSpares(int count, long until) {
    spares = count;
    sparesUntil = until;
  }

  void wantNoSpares() {
    wantSpares(0, 0);
  }

  /** Adapts {@link #commitBytes} to the time that a request with commits of this size has taken. */
  void committed(long bytes, long tookMillis) {
    // The time of a small request says nothing about the line's rate.
    if (bytes >= MIN_COMMIT_BYTES / 2) {
      long fitting = bytes * COMMIT_MILLIS / Math.max(1, tookMillis - roundTripMillis);
      commitBytes = Math.max(MIN_COMMIT_BYTES, Math.min(fitting, Exchanges.MAX_REQUEST_BYTES));
    }
  }
}
