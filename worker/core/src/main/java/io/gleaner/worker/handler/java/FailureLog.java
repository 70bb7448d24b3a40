package io.gleaner.worker.handler.java;

import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.FailedItem;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the failures of handlers to the log of the program around the workers, at a limited rate.
 * This class is thread-safe.
 */
final class FailureLog {
  private static final int MAX_ENTRIES_PER_MINUTE = 20;

  /** All workers and Jobs of a JVM share one limit, because they share its log. */
  static final FailureLog SHARED =
      new FailureLog(
          LoggerFactory.getLogger("io.gleaner.failures"),
          CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Runnable::run));

  private final Logger log;
  private final LogLimit attempts;
  private final LogLimit items;

  FailureLog(Logger log, Executor afterOneMinute) {
    this.log = log;
    this.attempts =
        new LogLimit(
            MAX_ENTRIES_PER_MINUTE,
            afterOneMinute,
            count ->
                log.warn(
                    "Failed attempts that were left out of this log in the last minute: {}.",
                    count));
    this.items =
        new LogLimit(
            MAX_ENTRIES_PER_MINUTE,
            afterOneMinute,
            count ->
                log.error(
                    "Failed items that were left out of this log in the last minute: {}. Job.failures() and gleaner dead-letters list them.",
                    count));
  }

  /** Logs a failed attempt as a warning, with what the handler has thrown. */
  void attemptFailed(Assignment attempt, String error, @Nullable Throwable thrown) {
    if (!attempts.admit()) {
      return;
    }
    String message =
        "Job %s, %s: attempt %s failed: %s"
            .formatted(attempt.job(), attempt.describe(), attempt.attempt(), error);
    try {
      log.warn(message, thrown);
    } catch (Throwable e) {
      // The methods of the exception are user code, and may throw anything.
      log.warn(message);
    }
  }

  /** Logs an item's final failure as an error. Only the text of its stack trace is still known. */
  void itemFailed(FailedItem failed) {
    if (items.admit()) {
      try (ItemContext context = ItemContext.open(failed.job(), failed.item().index())) {
        log.error(
            "Job {}, {} has failed and will not be attempted again: {}",
            failed.job(),
            failed.describe(),
            (failed.error() + System.lineSeparator() + failed.errorTail()).stripTrailing());
      }
    }
  }
}
