package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import java.nio.file.Path;

/**
 * Gives a {@link WorkHandler} information about the current attempt, and lets it add items to the
 * Job.
 */
public interface WorkContext {
  /** Returns the Job's name. */
  String job();

  /** Returns the item's index in the Job, starting at 0. */
  long index();

  /** Returns the number of this attempt at the item, starting at 1. */
  int attempt();

  /**
   * Returns the fencing token of this attempt's lease, which is greater than the token of every
   * earlier attempt at the item. To block writes from a superseded attempt, make your data store
   * reject a token that is lower than one it has already seen for the item.
   */
  long fencingToken();

  /** Returns the id of the worker that runs this attempt. */
  String worker();

  /**
   * Adds a new item to the Job. The item is added only if this attempt succeeds and its result is
   * committed.
   */
  void more(Bytes item);

  /**
   * Returns true once the handler must stop working on the item. Its thread is interrupted at the
   * same time. The attempt can then no longer succeed: whatever the handler returns is discarded,
   * so it may simply leave its loop.
   */
  boolean cancelled();

  /**
   * Returns the parameters with which the item's Job was submitted. Each call reads them anew from
   * the JSON that the worker has in memory.
   *
   * @throws IllegalStateException if the Job has no parameters, or the handler is not an object of
   *     the program in which the worker runs
   * @throws IllegalArgumentException if the parameters do not fit the type
   */
  default <T> T parameters(Class<T> type) {
    throw new IllegalStateException(
        "Parameters reach only the handler object of a submitted Job: use GleanerClient.job() and GleanerClient.worker().");
  }

  /**
   * Returns the item's checkpoint folder, which has whatever its earlier attempts have saved there.
   *
   * @throws IllegalStateException if the Job does not use checkpoints
   */
  default Path checkpoint() {
    throw new IllegalStateException(
        "This Job has no checkpoint folders: add --checkpoints, or call checkpoints() on its builder.");
  }

  /**
   * Returns true from the moment at which a command would get the signal of --warn-signal. The
   * handler should then save its state.
   */
  default boolean warned() {
    return false;
  }
}
