package io.gleaner.coordinator.submitted;

/** What the model of submitted Jobs checks. */
enum Invariant {
  /** An item runs only in a list that is durably sealed. */
  ONLY_SEALED_LISTS_RUN,
  /** A submission is either sealed or removed as abandoned, and never both. */
  SEALED_OR_ABANDONED,
  /** The queue of a Job holds no item of another try. */
  NO_FOREIGN_ITEM,
  /**
   * An unfinished item is in its Job's list or queue, with a worker, or about to be published
   * again.
   */
  NO_LOST_ITEM,
  /** A list in the ledger has only unfinished items. */
  ENDED_ITEMS_LEAVE_THE_LIST,
  /** No chore takes the Job or its queues from a process that holds the lead. */
  LEADERS_ARE_UNDISTURBED,
  /** A worker calls onEnd only for a durable end. */
  ON_END_FOLLOWS_THE_END,
  /** Two workers are in onEnd for the same end only if the claim of one has been lost. */
  ON_END_RUNS_ALONE,
  /** An end is marked as handled only after onEnd was called for its generation. */
  MARKED_ENDS_WERE_HANDLED,
  /** A Job expires only after onEnd, and not if it has been reopened since its time was up. */
  EXPIRY_FOLLOWS_ON_END,
  /** A Job whose deletion has begun is never active again. */
  DELETION_IS_FINAL,
  /**
   * A sealed Job whose end has not been handled has a due entry in the index. A small one has it
   * once submit() has returned.
   */
  OPEN_JOBS_ARE_DUE,
  /** Without further faults, every Job can end and be settled, and no unused queue remains. */
  ALL_CAN_SETTLE
}
