package io.gleaner.api;

import java.time.Duration;

/**
 * Follows what a worker does, for example to keep metrics. Its methods are called on several of the
 * worker's threads, and must return quickly. An exception from one is logged, and changes nothing.
 *
 * <p>The events are meant for counting, and a crash can lose one. Use {@link WorkerBuilder#onEnd}
 * for work that must happen.
 */
public interface WorkerListener {
  /**
   * Called when the success of an item has been recorded.
   *
   * @param job the Job's name
   * @param duration how long the handler took, to the millisecond
   */
  default void itemSucceeded(String job, Duration duration) {}

  /**
   * Called when a failed attempt has been recorded, whether or not it was the item's last. Requests
   * to wait, and attempts that Gleaner has stopped or cancelled, are not failures.
   *
   * @param job the Job's name
   * @param duration how long the handler took, to the millisecond
   */
  default void attemptFailed(String job, Duration duration) {}

  /**
   * Called when an item has failed and will not be attempted again, unless it was cancelled.
   *
   * @param job the Job's name
   */
  default void itemFailed(String job) {}

  /**
   * Called when a submitted Job has ended, complete or failed. Only the worker that is about to
   * call {@link WorkerBuilder#onEnd} gets this event, and not again if that throws.
   *
   * @param end the Job's final state
   */
  default void jobEnded(JobSummary end) {}

  /**
   * Called when a client's worker has found that a Job stands still, and again if the cause
   * changes. Every replica finds that for itself. That includes a Job whose end is not handled, and
   * one that this client has submitted and no worker matches.
   *
   * @param job the Job's name
   * @param standstill the cause and its remedy
   */
  default void jobStandsStill(String job, Standstill standstill) {}
}
