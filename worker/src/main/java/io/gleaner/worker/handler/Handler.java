package io.gleaner.worker.handler;

import io.gleaner.ledger.AttemptOutcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs items: the port between a worker's life and what it runs. Safe for use by any thread. */
public interface Handler extends AutoCloseable {
  /**
   * Starts one attempt and returns at once.
   *
   * @param whenEnded called exactly once, whatever happens, also after {@link
   *     RunningAttempt#terminate} and {@link RunningAttempt#kill}; on a thread of the handler's,
   *     and only when nothing of the item runs any more. It must not block for long, and must not
   *     throw.
   */
  RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded);

  /** Whether a slot may still be at work on what it has taken ahead. Between attempts. */
  default boolean isAhead(int slot) {
    return false;
  }

  /** Ends what a slot has begun {@link Assignment#ahead}, and waits for that. Between attempts. */
  default void takeBack(int slot) {}

  /**
   * What a person must mend before any item can be run; null unless that has shown. From then on an
   * attempt that fails says nothing about its item.
   */
  default @Nullable String defect() {
    return null;
  }

  /** Kills what still runs, waits for it to end, and frees the handler's threads. */
  @Override
  void close();
}
