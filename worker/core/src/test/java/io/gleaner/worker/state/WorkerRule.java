package io.gleaner.worker.state;

/**
 * The rules that a worker must follow. {@link WorkerWithout} removes one rule at a time, and {@link
 * ProtocolRulesFaultIT} shows which invariant then breaks.
 */
enum WorkerRule {
  /**
   * A worker acknowledges a delivery only after a barrier that it requested once it knew that the
   * item was terminal, even if another worker committed the item. Otherwise Redis could lose the
   * outcome after the message is gone.
   */
  ACKNOWLEDGE_BEHIND_A_BARRIER,
  /**
   * A reply that an item is terminal applies only to the deliveries that the worker held when it
   * sent the request. A later delivery needs a new claim, because it may be a dead letter that is
   * being retried.
   */
  FACTS_COVER_WHAT_WAS_IN_HAND,
  /**
   * After a barrier has failed, the worker claims its finished items again instead of acknowledging
   * them, because Redis may have lost their outcomes.
   */
  A_BROKEN_BARRIER_IS_VOID,
  /** A worker exits with the Job's verdict only after a barrier has made that verdict durable. */
  EXIT_BEHIND_A_BARRIER,
  /**
   * A barrier makes only the verdict of the current epoch durable. If the Job is reopened and ends
   * again, the worker needs another barrier before it exits.
   */
  AN_END_IS_OF_ITS_EPOCH,
  /**
   * A worker keeps a delivery unacknowledged while another worker holds the item's lease. The other
   * worker may have lost its own delivery, so this one may be the only message left.
   */
  PARK_WHAT_ANOTHER_HOLDS,
  /**
   * A worker acknowledges a chunk only after the broker has confirmed a message for each of its
   * unfinished items. Likewise, it acknowledges a finder only after the found items are confirmed.
   */
  COPIES_BEFORE_THE_CHUNK_GOES,
  /**
   * A worker replaces the credit that a parked delivery uses, so that a free slot can still receive
   * another item.
   */
  PARKING_TAKES_NO_SLOT,
  /**
   * A worker kills a handler before the handler's lease can expire. A worker that was frozen checks
   * its leases before it does anything else.
   */
  LEASES_ARE_NOT_OUTLIVED,
  /** A worker relies on an extended lease only once a barrier has made it durable. */
  EXTEND_BEHIND_A_BARRIER,
  /**
   * A worker adds a delivered item to the backlog if it is missing there. Otherwise a Job without a
   * coordinator would never run the item.
   */
  DELIVERIES_FILL_THE_BACKLOG,
  /**
   * A worker acknowledges its parked deliveries of items that other workers have finished.
   * Otherwise those deliveries would use up its credit for good.
   */
  ENDED_ITEMS_FREE_THEIR_DELIVERIES,
  /**
   * A worker starts a handler only under a fencing token that is higher than every token under
   * which it has started one before. A repeated grant therefore never runs an item twice.
   */
  A_TOKEN_IS_FOR_ONE_START,
  /**
   * A worker treats a success as a failure if it had told the handler to stop, because the handler
   * may have ended without finishing its item.
   */
  STOPPED_WORK_IS_NOT_DONE
}
