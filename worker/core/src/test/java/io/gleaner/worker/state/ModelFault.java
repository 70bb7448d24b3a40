package io.gleaner.worker.state;

/**
 * The failures and outside requests of the model. A {@link Setup} limits how often each happens.
 */
enum ModelFault {
  /** A worker dies, possibly after the ledger has applied its request but before the reply. */
  CRASH,
  /** A worker freezes for any length of time, and the broker may drop its connection meanwhile. */
  FREEZE,
  /** A worker and its handlers keep running, but reach neither server for any length of time. */
  PARTITION,
  /** All workers freeze together for longer than any lease, and the broker disconnects them. */
  PAUSE,
  /** A lane is lost: its deliveries go back to the queue. */
  REDELIVERY,
  /** A worker's connection to the ledger breaks, and a reply is lost. */
  CUT,
  /** Redis restarts, either with all its data or with only the data that was durable. */
  ROLLBACK,
  /** Redis restarts with all it had, and either a coordinator or a worker notices first. */
  RESTART,
  /** A replica is promoted, while the old primary takes writes until it is demoted. */
  FAILOVER,
  /** A replica is promoted, and barriers still pass on the old primary until it is demoted. */
  UNNOTICED_FAILOVER,
  /** Redis is restored from a backup that is older than the last barrier. */
  OLD_COPY,
  /** A run is killed together with its workers and its embedded Redis, and is then resumed. */
  RUN_KILLED,
  /** Redis restarts, and a client skips the settling period although workers are still running. */
  WRONGLY_ALONE,
  /** Redis syncs its data to disk without a barrier. */
  SYNC,
  /** A filler, or a coordinator that retries, dies and another starts. */
  FILLER_CRASH,
  /**
   * A second filler has another input. In a case with this fault, fillers lead before publishing.
   */
  OTHER_INPUT,
  /** A filler goes on with the mark that it has read before it took the lead. */
  STALE_MARK,
  /** A lease expires in the ledger while its holder still relies on it. */
  EARLY_EXPIRY,
  /** A coordinator loses the lead without noticing, because it was frozen or cut off. */
  LEAD_LOST,
  /** The input is too slow to fill a chunk, so the filler publishes a single item. */
  SLOW_INPUT,
  /** A chunk runs so long that its first item is committed as a part. */
  PART,
  /** Somebody seals the Job before it is filled. */
  HASTY_SEAL,
  /** A worker is asked to stop. */
  STOP,
  /** The run is scaled, and a worker gets a slot more, a slot less, or none at all. */
  SCALE,
  /** A handler fails. */
  FAILURE,
  /** A handler fails through no fault of its item, and its worker asks for a refund. */
  REFUND,
  /** A handler runs out of time after it has saved a checkpoint. */
  CHECKPOINT,
  /** A coordinator excuses a worker, so that what it releases or loses is refunded. */
  EXCUSE,
  /** Somebody asks for the dead letters to be retried. */
  RETRY,
  /** A coordinator fails the Job. */
  FAIL,
  /** A launcher has seen a worker's process exit, and revokes the worker's leases. */
  REVOKE,
  /** The Job's end is durable, and somebody deletes the Job. */
  DELETE,
  /** Somebody suspends the Job. */
  SUSPEND,
  /** Somebody suspends the Job once its running items have ended. */
  DRAIN,
  /** From now on, every attempt on the first worker's host fails. */
  BAD_HOST,
  /** Gleaner's own work for an attempt fails. */
  HOST_FAILURE,
  /** Somebody cancels an item. */
  CANCEL,
  /** The leader makes a dead letter of a cancelled item before a worker has claimed it. */
  BURY,
  /**
   * A coordinator replaces the backlog with the published items. Only in a case with this fault
   * does it also bury the items that fit nowhere.
   */
  FEED,
  /** A coordinator reads the found items, passes a barrier and adds them to the backlog. */
  FEED_FOUND,
  /** A coordinator adds the found items to the backlog without a barrier. */
  HASTY_FEED,
  /** A coordinator wrongly decides that an item of the backlog fits nowhere. */
  MISJUDGE,
  /**
   * A launcher reports that a crashed worker ran out of memory, and promises a larger one that
   * never starts.
   */
  GROW,
  /** Somebody resumes a suspended or draining Job. */
  RESUME
}
