package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Records when an attempt started, and creates outcomes that include its start time and duration.
 *
 * @param startedAt the wall-clock start time, in milliseconds since the epoch
 * @param startedNanos the start time according to {@link System#nanoTime}
 */
public record Stopwatch(long startedAt, long startedNanos) {
  /** The ledger keeps the errors of several attempts for each item. */
  public static final int MAX_ERROR_LENGTH = 4 * 1024;

  /** Returns a stopwatch that starts now. */
  public static Stopwatch start() {
    return new Stopwatch(System.currentTimeMillis(), System.nanoTime());
  }

  /** Returns the outcome of an attempt that ends now. A very long error is cut. */
  public AttemptOutcome outcome(
      Kind kind, int exitCode, Bytes output, String error, String errorTail) {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
    return new AttemptOutcome(
        kind,
        exitCode,
        output,
        bounded(error),
        errorTail,
        startedAt,
        millis,
        List.of(),
        OutputFile.NONE);
  }

  private static String bounded(String error) {
    if (error.length() <= MAX_ERROR_LENGTH) {
      return error;
    }
    int end = MAX_ERROR_LENGTH - 1;
    return error.substring(0, Character.isLowSurrogate(error.charAt(end)) ? end - 1 : end) + "…";
  }

  /** Returns the outcome of an attempt that fails now, without a result. */
  public AttemptOutcome failed(Kind kind, int exitCode, String error, String errorTail) {
    return outcome(kind, exitCode, Bytes.EMPTY, error, errorTail);
  }

  /**
   * Returns a retryable failure with exit code 1 and no output, for errors outside the item's
   * command.
   */
  public AttemptOutcome failed(String error) {
    return failed(Kind.FAILED, 1, error, "");
  }

  /** Returns a failure of Gleaner's own work on this host, with exit code 1 and no output. */
  public AttemptOutcome hostFailed(String error) {
    return failed(Kind.HOST_FAILED, 1, error, "");
  }

  /**
   * Turns the outcome of a finished attempt into a failure because what it produced is
   * unacceptable. Its standard output and standard error are kept.
   */
  public AttemptOutcome rejected(AttemptOutcome ran, Kind kind, String error) {
    return outcome(kind, 1, Bytes.EMPTY, error, ran.errorTail())
        .withOutput(ran.output(), ran.large());
  }
}
