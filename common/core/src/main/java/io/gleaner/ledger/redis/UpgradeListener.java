package io.gleaner.ledger.redis;

/**
 * Receives reports on a Job's stored layout and its upgrade while a process connects to the ledger.
 */
public interface UpgradeListener {
  /** A listener that ignores all reports. */
  UpgradeListener NONE = new UpgradeListener() {};

  /** Receives a sentence for the user before the upgrade waits for an old worker's lease. */
  default void waiting(String sentence) {}

  /**
   * Receives the Job, which is now in the current layout. Not called if there is no such Job.
   *
   * @param upgraded true if the Job's data was in an older format when this connection was made
   */
  default void found(StoredJob job, boolean upgraded) {}
}
