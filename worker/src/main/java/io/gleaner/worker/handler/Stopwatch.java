package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** When an attempt started, by both clocks; it puts them into the attempt's ending. */
public record Stopwatch(long startedAt, long startedNanos) {
  /** Starts now. */
  public static Stopwatch start() {
    return new Stopwatch(System.currentTimeMillis(), System.nanoTime());
  }

  /** The ending of an attempt that ends now. */
  public AttemptOutcome outcome(
      Kind kind, int exitCode, Bytes output, String error, String errorTail) {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
    return new AttemptOutcome(
        kind, exitCode, output, error, errorTail, startedAt, millis, List.of(), OutputFile.NONE);
  }

  /** The ending of an attempt that fails now, without a result. */
  public AttemptOutcome failed(Kind kind, int exitCode, String error, String errorTail) {
    return outcome(kind, exitCode, Bytes.EMPTY, error, errorTail);
  }

  /** The same, worth another attempt, where nothing of the item has run. */
  public AttemptOutcome failed(String error) {
    return failed(Kind.FAILED, 1, error, "");
  }

  /** The ending of an attempt that ran, and fails for what came of it; its outputs are kept. */
  public AttemptOutcome rejected(AttemptOutcome ran, Kind kind, String error) {
    return outcome(kind, 1, ran.output(), error, ran.errorTail());
  }
}
