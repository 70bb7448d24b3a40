package io.gleaner.ledger;

/**
 * The conditions of a Redis that keep it from accepting writes, or from making them durable.
 *
 * @param memoryFull true if Redis is so close to its {@code maxmemory} that it refuses large writes
 * @param usedBytes the memory that counts towards {@code maxmemory}
 * @param maxBytes the setting {@code maxmemory}, or 0 if there is no limit
 * @param diskError empty unless Redis refuses writes or cannot sync them because of its disk. It is
 *     a clause about Redis, such as "it cannot write its append-only file".
 * @param replicasWanted how many replicas a barrier of this connection needs, or the server's
 *     {@code min-replicas-to-write} if that is more
 * @param replicasOnline how many replicas are online and have recently confirmed writes
 * @param refusedForMemory how many commands of any client Redis has refused for lack of memory
 *     since it started
 */
public record WriteConditions(
    boolean memoryFull,
    long usedBytes,
    long maxBytes,
    String diskError,
    int replicasWanted,
    int replicasOnline,
    long refusedForMemory) {
  /** The state of a server that has no memory limit, no disk error and no need for replicas. */
  public static final WriteConditions HEALTHY = new WriteConditions(false, 0, 0, "", 0, 0, 0);

  /** Returns true if even the smallest write is refused for lack of memory. */
  public boolean isOverMemoryLimit() {
    return memoryFull && usedBytes >= maxBytes;
  }

  /**
   * Returns true if Redis has refused a write for lack of memory since an earlier look. A request
   * counts towards the limit while Redis reads it, so this can happen well below {@code maxmemory}.
   */
  public boolean hasRefusedWritesSince(WriteConditions earlier) {
    return refusedForMemory > earlier.refusedForMemory;
  }

  /** Returns true if writes are refused or stay unconfirmed until more replicas are online. */
  public boolean lacksReplicas() {
    return replicasOnline < replicasWanted;
  }
}
