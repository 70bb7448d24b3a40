package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.ledger.ItemResult;
import java.io.PrintStream;
import java.util.OptionalInt;
import picocli.CommandLine.Option;

/**
 * The further lines on standard error that a client of a run may ask for. See
 * docs/internals/python.md.
 */
final class ClientReports {
  @Option(names = "--client-slots", hidden = true)
  private boolean slots;

  @Option(names = "--client-ends", hidden = true)
  private boolean ends;

  private OptionalInt reportedSlots = OptionalInt.empty();

  /** Returns whether the client has asked for any report. */
  boolean areWanted() {
    return slots || ends;
  }

  /** Prints how many items may run at once, if that has changed. */
  void reportSlots(JobRun run, PrintStream err) {
    OptionalInt capacity = run.capacity();
    if (slots && capacity.isPresent() && !capacity.equals(reportedSlots)) {
      reportedSlots = capacity;
      err.println("{\"slots\":" + capacity.getAsInt() + "}");
    }
  }

  /**
   * Has a line printed for each item that has ended or will end. Call it before collecting starts.
   */
  void reportEnds(JobRun run, PrintStream err) {
    if (ends) {
      run.reportResultsTo(new EndLines(err));
    }
  }

  private static final class EndLines implements ResultSink {
    /** A pipe does not mix a write of about this size with those of other writers. */
    private static final int BATCH_LENGTH = 4000;

    private final PrintStream err;
    private final StringBuilder lines = new StringBuilder();

    EndLines(PrintStream err) {
      this.err = err;
    }

    @Override
    public void accept(ItemResult result) {
      lines.append("{\"finished\":").append(result.index());
      lines.append(",\"millis\":").append(result.durationMillis()).append("}\n");
      if (lines.length() >= BATCH_LENGTH) {
        sync();
      }
    }

    @Override
    public void sync() {
      err.print(lines);
      lines.setLength(0);
    }

    @Override
    public void close() {}
  }
}
