package io.gleaner.api;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A handle on a Job, from {@link JobBuilder#start} or {@link JobBuilder#attach}. It is thread-safe,
 * and must be closed. One that a {@link GleanerClient} has submitted or found needs no closing, has
 * no {@link #results}, and throws as that class describes.
 *
 * <p>Methods throw {@link JobException} if the Job cannot be run or reached, and {@link
 * IllegalStateException} once the handle is closed. A failed item or a failed Job is not an
 * exception: see {@link Result#succeeded} and {@link JobSummary#state}. While a server is down,
 * methods wait for it to come back.
 */
public interface Job extends AutoCloseable {
  /**
   * Returns the Job's name, which {@code gleaner status} and the other commands accept.
   *
   * @return the given name, or a generated one for a temporary Job
   */
  String name();

  /**
   * Returns whether {@link SubmissionBuilder#submit} created the Job when it returned this handle.
   * Of all replicas that submit the same name, it is true for at most one.
   *
   * @return false if the Job existed already, and for a handle from any other method
   */
  default boolean created() {
    return false;
  }

  /**
   * Returns the parameters with which the Job was submitted.
   *
   * @param <T> the type of the parameters
   * @param type the class of the parameters, such as a record
   * @return a new object
   * @throws IllegalStateException if the Job has no parameters, or this handle is not from a {@link
   *     GleanerClient}
   * @throws IllegalArgumentException if the parameters do not fit the type
   */
  default <T> T parameters(Class<T> type) {
    return summary().parameters(type);
  }

  /**
   * Returns the Job's current progress.
   *
   * @return a snapshot that does not change
   */
  JobSummary summary();

  /**
   * Finds out why the Job stands still, as {@code gleaner status} does. While a handle runs or
   * awaits the Job, it also passes lasting standstills to {@link JobBuilder#onNotice}.
   *
   * @return the cause and its remedy, or nothing if the Job is moving, is over, or only waits for a
   *     retry delay or its rate limit
   */
  Optional<Standstill> standstill();

  /**
   * Returns one result for each item, in the order in which the items end. Failed items and the
   * results of earlier runs are included. An item that is {@linkplain #retry retried} after its
   * failure was returned appears a second time.
   *
   * <p>The stream blocks until the next result arrives, and ends when the Job has ended. It reads
   * from disk, so a slow consumer neither holds up the workers nor fills the heap. Each call starts
   * again at the first result. If the consuming thread is interrupted, the stream throws a {@link
   * JobException} and leaves the interrupt status set.
   *
   * @return a sequential stream, valid until this handle is closed
   */
  Stream<Result> results();

  /**
   * Returns the results like {@link #results}, but in the order of the input.
   *
   * @return a sequential stream, valid until this handle is closed
   */
  Stream<Result> resultsInOrder();

  /**
   * Returns the items that have failed so far and will not be attempted again, in the order of
   * their indexes. Each has its {@link Result#item}, {@link Result#error} and {@link
   * Result#errorOutput}, but no output. Cancelled items are included, and retried ones are not.
   *
   * <p>Unlike {@link #results}, this does not wait for the Job, moves no results to this machine,
   * and works with {@link JobBuilder#discardResults}. The stream reads from the ledger one page at
   * a time, and throws a {@link JobException} if the Job is deleted meanwhile. After an update of
   * the Job's list, the indexes count only the items that had to run, as those of {@link
   * #cancelItems} do.
   *
   * @return a sequential stream, valid until this handle is closed
   */
  Stream<Result> failures();

  /**
   * Waits until the Job has ended and no item runs any more.
   *
   * @return the final state, which is complete or failed
   * @throws JobException if the Job is complete, but separate workers have made results with
   *     another command than the current one, and {@link JobBuilder#newCommand} has not accepted
   *     that
   * @throws InterruptedException if the thread is interrupted; the Job continues
   */
  JobSummary await() throws InterruptedException;

  /**
   * Waits like {@link #await()}, for a limited time.
   *
   * @param timeout how long to wait
   * @return the final state, or nothing if the Job has not ended in time; it then continues
   * @throws InterruptedException if the thread is interrupted; the Job continues
   */
  Optional<JobSummary> await(Duration timeout) throws InterruptedException;

  /**
   * Stops the Job's workers until {@link #resume} is called. Running items are interrupted, and run
   * again later without losing an attempt. Does nothing if the Job has ended.
   */
  void suspend();

  /**
   * Starts no more items, and suspends the Job once the running ones have ended. It returns at
   * once; {@link #summary} shows {@link JobSummary.State#SUSPENDED} afterwards. Does nothing if the
   * Job has ended, and the Job completes if the running items were its last.
   */
  void suspendAfterRunningItems();

  /**
   * Fails the Job with the reason {@code Cancelled}, and stops its running items. It returns at
   * once; {@link #await()} waits until they have stopped. Finished results are kept, and {@link
   * #retry} reopens the Job. Does nothing if the Job has ended.
   */
  void cancel();

  /**
   * Cancels single items while the others continue. A running item is stopped, and a waiting one
   * does not start. Each gets a failed {@link Result} with the error {@code cancelled}, and can be
   * {@linkplain #retry retried}. Items that have already ended keep their results.
   *
   * @param indexes the items' positions, counted from 0 like {@link Result#index}
   * @throws IllegalArgumentException if an index is negative
   * @throws JobException if the Job has no item with one of the indexes; nothing is cancelled then
   */
  void cancelItems(long... indexes);

  /** Lets a suspended Job continue. Does nothing if the Job is not suspended. */
  void resume();

  /**
   * Changes how many items or workers the Job's run uses, in the unit of its {@linkplain
   * JobBuilder#parallelism parallelism}. Scaling down lets running items finish. The change lasts
   * until the run stops, and is not stored with the Job.
   *
   * @param parallelism between 1 and 10,000
   * @throws JobException if the number is out of range, the Job has ended, or it is not running
   */
  void scale(int parallelism);

  /**
   * Changes how often attempts start, across all workers, like {@link JobBuilder#rate}. It works on
   * any unfinished Job, and interrupts no item. The rate holds until the Job is next started or
   * filled.
   *
   * @param rate a number per second, minute or hour, such as {@code 200/s}, or {@code none} to lift
   *     the limit
   * @throws IllegalArgumentException if the text is neither
   * @throws JobException if the Job has ended
   */
  void setRate(String rate);

  /**
   * Puts all failed items back into the queue with fresh attempts, and reopens the Job if it has
   * ended. A handle from {@link JobBuilder#start} runs them, so that {@link #await()} waits for
   * them. After {@link JobBuilder#attach}, they wait for the Job's own run, or for the next one.
   */
  void retry();

  /**
   * Cancels the Job, waits until no item runs, and deletes the Job with its queues, its results and
   * its state folder on this machine. Its name is then free for a new Job. If another process runs
   * or fills the Job, this also waits until that process has let go of it.
   *
   * <p>It deletes only the Job for which this handle was created. If that Job is already gone,
   * nothing is deleted, even if a later Job has the same name. A handle from {@link
   * JobBuilder#start}, {@link JobBuilder#fill} or {@link JobBuilder#attach} is closed afterwards.
   *
   * @throws JobException if the Job was applied from a manifest, or the thread is interrupted
   */
  void delete();

  /**
   * Releases everything that this handle has started. Unless it is attached, this stops the
   * workers; running items get the time of {@link JobBuilder#drain} to finish. A named Job keeps
   * what is done. Closing twice does nothing.
   */
  @Override
  void close();
}
