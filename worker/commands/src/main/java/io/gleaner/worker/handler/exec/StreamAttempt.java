package io.gleaner.worker.handler.exec;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.output.ExecSettings;
import java.util.function.LongSupplier;

/** One attempt of a stream handler, which may take several processes to reach an outcome. */
record StreamAttempt(
    ProcessAttempt run, Assignment assignment, Stopwatch watch, ItemStderr errors) {
  /** Starts the attempt's timeout on a program's clock. */
  ItemTimeout startTimeout(ExecSettings settings, LongSupplier clock) {
    return new ItemTimeout(run, settings.forItem(assignment), clock);
  }

  /** Returns the outcome of a failure that may be retried. */
  AttemptOutcome failed(int exitCode, String error) {
    return watch.failed(AttemptOutcome.Kind.FAILED, exitCode, error, errors.tail());
  }

  /** Returns the outcome of an attempt that no program has received. */
  AttemptOutcome notStarted() {
    return watch.failed("stopped before it was started");
  }
}
