package io.gleaner.faults.fault;

/** The range of a fault's duration, measured in leases. */
public enum Span {
  /** The fault is healed immediately. */
  MOMENT(0, 0),
  /** The fault is shorter than a lease. */
  SHORT(0.3, 0.8),
  /** The fault is longer than a lease. */
  LONG(1.4, 2.2),
  /** With the default lease, the fault is longer than an SSH connection may be silent. */
  VERY_LONG(8, 10);

  private final double least;
  private final double most;

  Span(double least, double most) {
    this.least = least;
    this.most = most;
  }

  /**
   * Returns a duration in this range, from the shortest ({@code where} is 0) to the longest (1).
   */
  public long millis(long leaseMillis, double where) {
    return Math.round(leaseMillis * (least + (most - least) * where));
  }
}
