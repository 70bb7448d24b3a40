package io.gleaner.ledger;

import io.gleaner.item.WorkItem;
import java.util.List;

/**
 * The ledger's answer to a {@link Claim}. Times are durations, so that a worker never has to
 * compare its clock with that of Redis.
 */
public sealed interface ClaimOutcome {
  /**
   * The worker may run the item, under this fencing token. If the holder of the lease claims the
   * item again, it gets the same grant.
   *
   * @param outOfMemory how many of the item's remembered attempts ran out of memory
   */
  record Granted(long token, int attempt, int outOfMemory) implements ClaimOutcome {
    /** Creates the grant of an item that has never run out of memory. */
    public Granted(long token, int attempt) {
      this(token, attempt, 0);
    }
  }

  /**
   * The item can be claimed after the wait, because its retry delay is not over or it waits for
   * another host.
   */
  record NotYet(long waitMillis) implements ClaimOutcome {}

  /**
   * No item may start now, because of the Job's rate limit, a pause that an exit code requested, or
   * the settling after a Redis restart. After the wait it is this worker's turn, for any item.
   */
  record TooSoon(long waitMillis) implements ClaimOutcome {}

  /**
   * The item is granted only to a worker that starts it at once, outside a batch. Either an earlier
   * grant of it was lost with its worker, attempts have begun to fail on this host, or this would
   * be a backup attempt.
   */
  record Suspect() implements ClaimOutcome {}

  /**
   * The item may be killing workers. It is granted only to a worker that runs nothing beside it.
   */
  record Isolate() implements ClaimOutcome {}

  /**
   * The chunk is unfinished and will not be granted again. The worker must publish its items as
   * individual messages.
   */
  record Loose() implements ClaimOutcome {}

  /** Another worker holds the lease, which expires after the wait unless it is renewed. */
  record HeldByAnother(long waitMillis) implements ClaimOutcome {}

  /**
   * The item is already done or a dead letter. The worker may acknowledge the delivery after a
   * durability barrier.
   */
  record Terminal() implements ClaimOutcome {}

  /**
   * The item is done, but it found new items that are still unfinished. The worker that committed
   * it may have died before publishing them, so the claiming worker publishes them, possibly as
   * duplicates, before it acknowledges the delivery.
   */
  record Finder(List<WorkItem> items) implements ClaimOutcome {}

  /**
   * The ledger needs the item's body, to store a dead letter or to offer the item to other hosts.
   * The worker must claim it again with the body.
   */
  record BodyWanted() implements ClaimOutcome {}

  /**
   * The item was cancelled or has no attempts left, and this claim has turned it into a dead
   * letter.
   *
   * @param cancelled whether a user has cancelled the item
   */
  record OutOfAttempts(boolean cancelled) implements ClaimOutcome {}

  /**
   * The worker's host gets nothing now, because its attempts keep failing. The worker must return
   * its deliveries, and may ask again after the wait.
   *
   * @param leftOut see {@link FailingHost#leftOut}
   */
  record HostPaused(long waitMillis, boolean leftOut) implements ClaimOutcome {}

  /** The Job is suspended or draining. */
  record Suspended() implements ClaimOutcome {}

  /**
   * The uncollected results have reached their size limit. Nothing is granted until some are
   * collected.
   */
  record ResultsFull(long waitingBytes) implements ClaimOutcome {}

  /** The Job has ended. */
  record Ended() implements ClaimOutcome {}

  /**
   * The Job has no item with this index. The worker must move the message to the queue for foreign
   * messages.
   */
  record NotAnItem() implements ClaimOutcome {}
}
