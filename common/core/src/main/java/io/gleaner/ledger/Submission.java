package io.gleaner.ledger;

import java.util.List;

/**
 * What the ledger stores only for a submitted Job, which lives wholly on the servers and has no
 * coordinator. The components follow the order of {@code Submission.describe} in {@code
 * submission.lua}.
 *
 * @param queues the id of the queues that the Job uses, or {@link #NO_QUEUES}. No id is used twice,
 *     so a process that is late can neither publish to newer queues nor delete them.
 * @param retiredQueues the ids of the queues that the Job has given up, and that may still exist
 * @param deleting true once the Job's deletion has begun, which nothing can undo
 * @param keepMillis how long the Job is kept after its end, or {@link LedgerSpec#UNSET}
 * @param endClaimedUntil the time before which no other worker may act on the Job's end
 * @param endFailures how often acting on this generation's end has failed
 * @param toRepublish the number of items that a retry has yet to publish
 */
public record Submission(
    long queues,
    List<Long> retiredQueues,
    boolean deleting,
    long keepMillis,
    long endClaimedUntil,
    int endFailures,
    long toRepublish) {
  /** The value of {@link #queues} in a Job that has given up its queues. */
  public static final long NO_QUEUES = 0;

  private static final int UID_CHARACTERS = 8;

  /** Returns whether the Job has queues in use. */
  public boolean hasQueues() {
    return queues != NO_QUEUES;
  }

  /** Returns what follows a Job's name in the names of its queues with this id. */
  public static String queueSuffix(String uid, long queues) {
    return "."
        + uid.substring(0, Math.min(uid.length(), UID_CHARACTERS))
        + "-"
        + Long.toString(queues, Character.MAX_RADIX);
  }
}
