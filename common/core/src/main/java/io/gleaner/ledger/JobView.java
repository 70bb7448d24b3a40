package io.gleaner.ledger;

/**
 * The state of the Job, as included in the ledger's replies to workers.
 *
 * @param phase the Job's phase. A Redis crash could still undo it until the reader has passed a
 *     durability barrier.
 * @param reason why the Job failed, such as FailedItems, MaxFailedItemsExceeded, DeadlineExceeded
 *     or BackoffLimitExceeded; otherwise empty
 * @param quiescent true if the Job has ended and every live worker has returned all its grants
 * @param suspended true if nothing is granted until the Job is resumed
 * @param epoch increases with every recovery from a Redis restart, and each time the Job is
 *     reopened
 * @param draining true if nothing is granted, and the Job will be suspended once its running items
 *     have ended
 * @param paused true if nothing may start now, because an item has asked to wait
 */
public record JobView(
    Phase phase,
    String reason,
    boolean quiescent,
    boolean suspended,
    long epoch,
    boolean draining,
    boolean paused) {
  /** The reason of a Job that a user has cancelled. */
  public static final String CANCELLED = "Cancelled";

  /** Creates the view of a Job that is neither draining nor paused. */
  public JobView(Phase phase, String reason, boolean quiescent, boolean suspended, long epoch) {
    this(phase, reason, quiescent, suspended, epoch, false, false);
  }

  /** Returns this view as it would be after the pause. */
  public JobView withoutPause() {
    return new JobView(phase, reason, quiescent, suspended, epoch, draining, false);
  }

  /** Returns true if the Job has ended and no live worker holds any of its items. */
  public boolean isOver() {
    return phase.terminal() && quiescent;
  }
}
