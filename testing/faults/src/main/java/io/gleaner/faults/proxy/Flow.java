package io.gleaner.faults.proxy;

/** How a proxy treats the traffic of its connections. */
public enum Flow {
  /** Forwards everything. */
  PASSING(true, true),
  /**
   * Keeps connections open but holds back the traffic in both directions, like a network partition.
   */
  HELD_UP(false, false),
  /** Forwards requests to the server, but holds back its replies. */
  ANSWERS_HELD_UP(true, false),
  /** Resets all open connections and every new one. */
  RESETTING(false, false);

  private final boolean up;
  private final boolean down;

  Flow(boolean up, boolean down) {
    this.up = up;
    this.down = down;
  }

  /** Returns true if bytes in this direction are forwarded. */
  boolean passes(boolean towardsServer) {
    return towardsServer ? up : down;
  }
}
