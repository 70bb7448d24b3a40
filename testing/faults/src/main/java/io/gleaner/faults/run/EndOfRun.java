package io.gleaner.faults.run;

import io.gleaner.faults.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Waits for a Job to end after its last fault has healed. The time limit assumes a quiet machine,
 * so it is extended while results keep arriving.
 *
 * @param folder the folder with the results file
 * @param boundMillis the time limit
 */
record EndOfRun(RunFolder folder, long boundMillis) {
  /** The time limit is no longer extended once this multiple of it has passed. */
  private static final int MOST = 4;

  /** Waits for the condition, and returns false if the Job counts as stuck first. */
  boolean await(BooleanSupplier ended) {
    long begun = System.nanoTime();
    long shown = -1;
    while (!ended.getAsBoolean()) {
      boolean overdue = System.nanoTime() - begun > MOST * boundMillis * 1_000_000;
      long now = shownBytes();
      if (overdue || now == shown) {
        return false;
      }
      shown = now;
      if (Polling.until(Duration.ofMillis(boundMillis), ended)) {
        return true;
      }
    }
    return true;
  }

  private long shownBytes() {
    try {
      return Files.exists(folder.results()) ? Files.size(folder.results()) : 0;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot look at " + folder.results(), e);
    }
  }
}
