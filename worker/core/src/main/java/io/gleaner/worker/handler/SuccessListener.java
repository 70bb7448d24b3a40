package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import org.jspecify.annotations.Nullable;

/** Looks at the attempts whose command has succeeded, before they are committed. */
@FunctionalInterface
public interface SuccessListener {
  /**
   * Called on the attempt's thread.
   *
   * @param output the temporary path of the attempt's output file, or null if it has none
   */
  void succeeded(Assignment attempt, AttemptOutcome outcome, @Nullable Bytes output);
}
