package io.gleaner.worker.handler;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.placeholder.EmptyCells;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.worker.scratch.LeftFiles;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which a worker runs items, whether by a command, a stream handler or Java
 * code. Implementations must be thread-safe.
 */
public interface Handler extends AutoCloseable {
  /**
   * Starts one attempt and returns immediately.
   *
   * @param whenEnded called exactly once, even after {@link RunningAttempt#terminate} or {@link
   *     RunningAttempt#kill}. It is called on one of the handler's threads, after all work on the
   *     item has stopped. It must not throw or block for long.
   */
  RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded);

  /**
   * Returns true if the slot may still be working on items that it took from {@link
   * Assignment#ahead}. Call only between attempts.
   */
  default boolean isAhead(int slot) {
    return false;
  }

  /**
   * Stops the slot's work on items that it took from {@link Assignment#ahead}, and waits until it
   * has stopped. Call only between attempts.
   */
  default void takeBack(int slot) {}

  /** Returns true if {@link #withdraw} gives back every item that has not begun. */
  default boolean canWithdraw() {
    return false;
  }

  /**
   * Withdraws the items that the slot took from {@link Assignment#ahead} and has not begun, and
   * returns their number. They are the last of those items, and never begin. Any thread may call
   * this, also during an attempt. It does not wait, and disturbs no item that has begun.
   *
   * <p>A handler that can withdraw takes those items only within {@link #start}. The number is
   * therefore exact if the caller never runs the two methods for one slot at the same time.
   */
  default int withdraw(int slot) {
    return 0;
  }

  /**
   * Returns a problem that the user must fix before any item can run, or null if none has been
   * detected. Once there is such a problem, a failed attempt is not the item's fault.
   */
  default @Nullable String defect() {
    return null;
  }

  /** Describes each attempt that goes on although it was told to stop, and cannot be killed. */
  default List<String> stuckAttempts() {
    return List.of();
  }

  /** Returns the number of {@link #stuckAttempts}, without the cost of describing them. */
  default int stuckCount() {
    return 0;
  }

  /** Makes all later attempts report to these logs. Call it before the first attempt starts. */
  default void logTo(AttemptLogs logs) {}

  /**
   * Tells the handler the uid of its Job, which marks the attempts' files. Call it before the first
   * attempt starts.
   */
  default void joined(String uid) {}

  /** Tells the handler that its Job was submitted. Call it before the first attempt starts. */
  default void serve(SubmittedJob job) {}

  /**
   * Keeps {@code sh} for a script with a pipe, in a Job that began that way. Call it before the
   * first attempt starts.
   */
  default void keepShell() {}

  /**
   * Fails each later item whose empty cell would end a path. Call it before the first attempt
   * starts.
   */
  default void checkCells(EmptyCells cells) {}

  /** Gives all later attempts a checkpoint folder. Call it before the first attempt starts. */
  default void keep(Checkpoints checkpoints) {}

  /** Reports each later attempt that succeeds after a warning, before its outcome. */
  default void whenDoneAfterWarning(Consumer<Assignment> listener) {}

  /** Reports each later attempt whose success is discarded after a stop, before its outcome. */
  default void whenSuccessDiscarded(Consumer<Assignment> listener) {}

  /** Makes later attempts treat another program's signal to their processes as a stop. */
  default void heed(OutsideSignals signals) {}

  /**
   * Reports the files that later attempts leave behind. Call it before the first attempt starts.
   */
  default void reportTo(LeftFiles left) {}

  /** Makes every later attempt that adds found items fail for good. */
  default void refuseFoundItems() {}

  /**
   * Gives all later attempts the limits that their items state. Call it before the first attempt
   * starts.
   */
  default void limitBy(ItemNeeds needs) {}

  /** Makes later attempts that have waited for resources also wait for a turn. */
  default void paceBy(Turns turns) {}

  /**
   * Sets the Job's rules for exit codes, which may accept some as a success. Stream handlers do not
   * use them.
   */
  default void acceptExitCodes(FailurePolicy rules) {}

  /**
   * Makes an {@link AttemptFailure} that asks for a pause get it without a rule. Call it before the
   * first attempt starts.
   */
  default void keepPauses() {}

  /** Called when an item of this worker has failed and will not be attempted again. */
  default void itemFailed(FailedItem failed) {}

  /** Sets who looks at the successes of commands. */
  default void inspectWith(SuccessListener listener) {}

  /** Returns the logs to which the attempts report. */
  default AttemptLogs logs() {
    return AttemptLogs.NONE;
  }

  /** Kills the running attempts, waits for them to end, and stops the handler's threads. */
  @Override
  void close();
}
