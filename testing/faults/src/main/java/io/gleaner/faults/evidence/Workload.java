package io.gleaner.faults.evidence;

/** Says whether a Job has items that run for many leases, and what protects their work. */
public enum Workload {
  /** No item runs for more than a few leases, and leases are fixed. */
  SHORT,
  /** Long and short items are mixed, and leases grow. */
  MIXED,
  /** As in a mixed Job, but the long items outlast the item timeout and save checkpoints. */
  CHECKPOINTED;

  /** The value of {@code --max-lease}, in leases. */
  public static final int MAX_LEASES = 16;

  /** The value of {@code --item-timeout}, in leases. */
  public static final int TIMEOUT_LEASES = 5;

  public boolean leasesGrow() {
    return this != SHORT;
  }
}
