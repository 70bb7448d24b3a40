package io.gleaner.ledger;

import java.util.List;

/**
 * What the ledger stores only for a submitted Job, which lives wholly on the servers and has no
 * coordinator. The components follow the order of {@code Submission.describe} in {@code
 * submission.lua}. Times are in milliseconds on the ledger's clock.
 *
 * @param queues the id of the queues that the Job uses, or {@link #NO_QUEUES}. No id is used twice,
 *     so a process that is late can neither publish to newer queues nor delete them.
 * @param retiredQueues the ids of the queues that the Job has given up, and that may still exist
 * @param deleting true once the Job's deletion has begun, which nothing can undo
 * @param keepMillis how long the Job is kept after its end, or {@link LedgerSpec#UNSET}
 * @param toRepublish the number of items that a retry has yet to publish
 * @param hasList true if the ledger keeps the Job's items, so that it never has queues
 * @param delayed how many unfinished items no further worker can get now, because they wait for a
 *     retry or, in a Job with a list, have been handed out. If more than 1,000 others are due, the
 *     number may be too high.
 * @param nextDueAt when the first of those is due, or 0 if there is none
 */
public record Submission(
    long queues,
    List<Long> retiredQueues,
    boolean deleting,
    long keepMillis,
    long toRepublish,
    boolean hasList,
    long delayed,
    long nextDueAt,
    End end) {
  /** The value of {@link #queues} in a Job that has no queues. */
  public static final long NO_QUEUES = 0;

  private static final int UID_CHARACTERS = 8;

  /**
   * How far the workers have got with the end of the Job's present generation.
   *
   * @param callbackUntil 0 if any worker may handle the end. Otherwise only one with a callback
   *     may, and such a worker is known to be ready for it until this time.
   * @param claimedAt when the present holder of the claim took it, or 0 if there is none or the
   *     time is unknown
   * @param claimedUntil the time before which no other worker may act on the end
   * @param failures how often acting on the end has failed
   * @param error the latest of those failures, or empty
   */
  public record End(
      long callbackUntil, long claimedAt, long claimedUntil, int failures, String error) {
    /** Returns whether only a worker with a callback may handle the end. */
    public boolean needsCallback() {
      return callbackUntil != 0;
    }
  }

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
