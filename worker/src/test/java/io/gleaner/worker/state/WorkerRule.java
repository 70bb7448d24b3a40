package io.gleaner.worker.state;

/**
 * The worker's rules that a model exploration has shown to be needed: {@link WorkerWithout} takes
 * one away, and an invariant must break.
 */
enum WorkerRule {
  /**
   * Whoever made the fact: a delivery is acknowledged only behind a barrier passed after the fact
   * was known.
   */
  ACKNOWLEDGE_BEHIND_A_BARRIER,
  /**
   * What the ledger says of an item covers the deliveries that were in hand when it was asked: a
   * copy that came since may be a dead letter that was put back.
   */
  FACTS_COVER_WHAT_WAS_IN_HAND,
  /** A barrier that breaks says nothing: ask the ledger again. */
  A_BROKEN_BARRIER_IS_VOID,
  /** The end itself is durable before the worker leaves with it. */
  EXIT_BEHIND_A_BARRIER,
  /** An end that was made durable is not that of a Job which was reopened and ended again. */
  AN_END_IS_OF_ITS_EPOCH,
  /** A delivery whose item another holds stays aside: the holder's own may be gone. */
  PARK_WHAT_ANOTHER_HOLDS,
  /**
   * What is left of a chunk is published, and confirmed, before the chunk is acknowledged; what an
   * item has found, before the item is.
   */
  COPIES_BEFORE_THE_CHUNK_GOES,
  /** A parked delivery does not use up the credit of a free slot. */
  PARKING_TAKES_NO_SLOT,
  /** A handler is killed before its lease can expire; after a thaw that is the first thing done. */
  LEASES_ARE_NOT_OUTLIVED,
  /** A worker relies on an extended lease only once a barrier has made it durable. */
  EXTEND_BEHIND_A_BARRIER,
  /** A worker adds the delivered items that the backlog lacks. */
  DELIVERIES_FILL_THE_BACKLOG,
  /** A worker settles the deliveries of items that other workers have taken and finished. */
  ENDED_ITEMS_FREE_THEIR_DELIVERIES,
  /** A worker starts nothing under a token that is not newer than all that it has started under. */
  A_TOKEN_IS_FOR_ONE_START
}
