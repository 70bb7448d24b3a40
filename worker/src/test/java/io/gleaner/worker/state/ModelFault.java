package io.gleaner.worker.state;

/**
 * What can go wrong in the model, or be asked of it from outside, each a limited number of times.
 */
enum ModelFault {
  /** A worker dies, perhaps after the ledger carried out what it asked and before it learnt so. */
  CRASH,
  /**
   * A worker stands still for as long as it likes; the broker may drop its connection meanwhile.
   */
  FREEZE,
  /** A worker and its handlers go on, but reach neither server for as long as it takes. */
  PARTITION,
  /** All workers stand still together for longer than any lease, and the broker drops them. */
  PAUSE,
  /** A lane is lost: its deliveries go back to the queue. */
  REDELIVERY,
  /** A worker's answer from the ledger is lost with its connection. */
  CUT,
  /** Redis restarts, with all it had or with what was on disk at the last barrier. */
  ROLLBACK,
  /** Redis restarts with all it had, and either a coordinator or a worker notices first. */
  RESTART,
  /** Redis comes back with what was on disk before the last barrier: an old copy. */
  OLD_COPY,
  /** A run dies whole, its own Redis too, and is started again: nobody else can hold a lease. */
  RUN_KILLED,
  /** Redis restarts under living workers, and somebody recovers it as if he were alone. */
  WRONGLY_ALONE,
  /** What Redis has reaches the disk without a barrier. */
  SYNC,
  /** A filler, or a coordinator that retries, dies and another starts. */
  FILLER_CRASH,
  /** A lease ends before its time. */
  EARLY_EXPIRY,
  /** A coordinator's lead ends before its time: it stood still, or was cut off. */
  LEAD_LOST,
  /** An item of a chunk is published alone: the input did not bring the others in time. */
  SLOW_INPUT,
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
  /** A launcher has seen a worker's process end, and revokes what it had. */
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
  /** A coordinator wrongly decides that an item of the backlog fits nowhere. */
  MISJUDGE,
  /**
   * A launcher reports that a crashed worker ran out of memory, and promises a larger one that
   * never starts.
   */
  GROW,
  /** Somebody resumes it. */
  RESUME
}
