package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.Workload;

/** The range of a fault's duration, measured in leases. */
public enum Span {
  /** The fault is healed immediately. */
  MOMENT(0, 0),
  /** The fault is shorter than a lease. */
  SHORT(0.3, 0.8),
  /** The fault is longer than a lease. */
  LONG(1.4, 2.2),
  /** With the default lease, the fault is longer than an SSH connection may be silent. */
  VERY_LONG(8, 10),
  /** The fault is longer than a lease can grow. */
  BEYOND_MAX_LEASE(Workload.MAX_LEASES + 1, Workload.MAX_LEASES + 3);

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

  /** Describes the duration, for the name of a fault. */
  String describe() {
    return switch (this) {
      case MOMENT, SHORT -> "for less than a lease";
      case LONG -> "for more than a lease";
      case VERY_LONG -> "for many leases";
      case BEYOND_MAX_LEASE -> "for more than the longest lease";
    };
  }
}
