package io.gleaner.worker.cli;

import io.gleaner.item.ItemNames;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.worker.state.WorkerEffect;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Prints the work that a worker discards. The end of a lease is also sent as a {@link
 * WorkerReport}, because the outage that caused it may make the coordinator miss the ledger's own
 * announcement.
 */
final class DiscardReporter implements Ledger.Hints {
  private final String worker;
  private final ItemNames names;
  private final ByteStreams streams;
  private final PrintStream err;
  private final BlockingQueue<WorkerReport> unsent = new LinkedBlockingQueue<>();

  DiscardReporter(String worker, ItemNames names, ByteStreams streams, PrintStream err) {
    this.worker = worker;
    this.names = names;
    this.streams = streams;
    this.err = err;
  }

  void report(WorkerEffect.Discarded attempt) {
    String sentence =
        "discarded the work on %s, which began %s s earlier: %s."
            .formatted(
                names.describe(attempt.item().index(), attempt.item().body()),
                attempt.ageMillis() / 1_000,
                attempt.leaseEnded() ? "its lease has ended" : "the worker or its Job was stopped");
    err.println("gleaner worker: " + sentence);
    if (attempt.leaseEnded()) {
      send(new WorkerReport(WorkerReport.Kind.DISCARDED, worker, sentence));
    }
  }

  @Override
  public void connected() {
    List<WorkerReport> waiting = new ArrayList<>();
    unsent.drainTo(waiting);
    waiting.forEach(this::send);
  }

  private void send(WorkerReport report) {
    var unused =
        report
            .sendTo(streams)
            .whenComplete(
                (state, error) -> {
                  if (error != null) {
                    unsent.add(report);
                  }
                });
  }
}
