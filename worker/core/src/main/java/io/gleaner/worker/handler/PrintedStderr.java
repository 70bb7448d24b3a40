package io.gleaner.worker.handler;

import io.gleaner.item.TerminalText;
import java.io.PrintStream;
import java.util.concurrent.atomic.AtomicLong;

/** Prints the standard error of attempts after the names of their items. Thread-safe. */
public final class PrintedStderr implements StderrSink {

  private static final int MAX_FAILURES = 10;

  private final PrintStream err;
  private final AtomicLong failures = new AtomicLong();

  public PrintedStderr(PrintStream err) {
    this.err = err;
  }

  @Override
  public void line(Assignment attempt, String line) {
    err.println("[" + attempt.describe() + "] " + TerminalText.clean(line));
  }

  @Override
  public void failure(Assignment attempt, String reason) {
    long count = failures.incrementAndGet();
    if (count <= MAX_FAILURES) {
      line(
          attempt,
          reason + (count < MAX_FAILURES ? "" : " (further such failures are only in the logs)"));
    }
  }
}
