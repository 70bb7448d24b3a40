package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.ledger.ItemResult;
import java.util.OptionalInt;
import picocli.CommandLine.Option;

/**
 * The further lines on standard error that a client of a run may ask for.
 *
 * <ul>
 *   <li>{@code --client-slots} prints {@code {"slots":N}} when the number of slots is known or
 *       changes.
 *   <li>{@code --client-ends} prints {@code {"finished":INDEX,"millis":N}} when an item ends. The
 *       package uses these times to choose the size of automatic batches.
 * </ul>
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
  void reportSlots(JobRun run, CliContext context) {
    OptionalInt capacity = run.capacity();
    if (slots && capacity.isPresent() && !capacity.equals(reportedSlots)) {
      reportedSlots = capacity;
      context.err().println(line(context, "slots", "{\"slots\":" + capacity.getAsInt() + "}"));
    }
  }

  /**
   * Has a line printed for each item that has ended or will end. Call it before collecting starts.
   */
  void reportEnds(JobRun run, CliContext context) {
    if (ends) {
      run.reportResultsTo(new EndLines(context));
    }
  }

  private static String line(CliContext context, String type, String object) {
    return context.events() == null ? object : ClientEvents.line(type, object);
  }

  private static final class EndLines implements ResultSink {
    /** A pipe does not mix a write of about this size with those of other writers. */
    private static final int BATCH_LENGTH = 4000;

    private final CliContext context;
    private final StringBuilder lines = new StringBuilder();

    EndLines(CliContext context) {
      this.context = context;
    }

    @Override
    public void accept(ItemResult result) {
      String end =
          "{\"finished\":" + result.index() + ",\"millis\":" + result.durationMillis() + "}";
      lines.append(line(context, "finished", end)).append('\n');
      if (lines.length() >= BATCH_LENGTH) {
        sync();
      }
    }

    @Override
    public void sync() {
      context.err().print(lines);
      lines.setLength(0);
    }

    @Override
    public void close() {}
  }
}
