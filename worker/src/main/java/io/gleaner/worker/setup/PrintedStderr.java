package io.gleaner.worker.setup;

import io.gleaner.item.TerminalText;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.exec.ItemStderr;
import java.io.PrintStream;
import java.util.concurrent.atomic.AtomicLong;

/** Prints the standard error of attempts after the names of their items. Thread-safe. */
final class PrintedStderr implements ItemStderr.Sink {

  private static final int MAX_FAILURES = 10;

  private final PrintStream err;
  private final AtomicLong failures = new AtomicLong();

  PrintedStderr(PrintStream err) {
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
