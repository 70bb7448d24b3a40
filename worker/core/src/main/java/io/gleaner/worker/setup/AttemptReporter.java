package io.gleaner.worker.setup;

import io.gleaner.item.ItemNames;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.runtime.JobListener;
import io.gleaner.worker.state.WorkerEffect;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tells the user about unusual ends of attempts, and sends a report again after an outage. */
public final class AttemptReporter implements Ledger.Hints, JobListener {
  private final String worker;
  private final ItemNames names;
  private final ByteStreams streams;
  private final PrintStream err;
  private final boolean isHosted;
  private final BlockingQueue<WorkerReport> unsent = new LinkedBlockingQueue<>();
  private final AtomicBoolean reportedWarning = new AtomicBoolean();
  private final AtomicBoolean reportedDiscardedSuccess = new AtomicBoolean();
  private volatile boolean commandsSignalled;

  /**
   * Creates the reporter of one worker.
   *
   * @param isHosted whether the user has started the worker from Java, and so gave it no options
   */
  AttemptReporter(
      String worker, ItemNames names, ByteStreams streams, PrintStream err, boolean isHosted) {
    this.isHosted = isHosted;
    this.worker = worker;
    this.names = names;
    this.streams = streams;
    this.err = err;
  }

  /** Reports the first item that has succeeded after a warning, which may have cut it short. */
  void doneAfterWarning(Assignment attempt) {
    if (!reportedWarning.getAndSet(true)) {
      String sentence =
          "%s succeeded after the warning of --warn-signal. Such items count as done, even if the warning has cut their work short. An item that stops early must fail, for example with exit code 1."
              .formatted(names.describe(attempt.index(), attempt.item()));
      var _ = send(new WorkerReport(WorkerReport.Kind.DONE_AFTER_WARNING, worker, sentence));
    }
  }

  /** Notes that another program has sent SIGTERM to the commands, which changes the advice. */
  public void commandsSignalled() {
    commandsSignalled = true;
  }

  /** Prints the first item whose success was discarded because it had been told to stop. */
  void successDiscarded(Assignment attempt) {
    if (!reportedDiscardedSuccess.getAndSet(true)) {
      String advice =
          isHosted
              ? "raise drain(), or call suspendAfterRunningItems()"
              : "raise --drain, or use 'gleaner suspend --finish'";
      String template =
          commandsSignalled
              ? "%s reported success after another program had sent SIGTERM to all of the worker's processes. Its work may be unfinished, so such results are discarded. To let running items finish, signal only the worker, for example with KillMode=mixed in a systemd unit."
              : "%s reported success after it had been told to stop. Its work may be unfinished, so such results are discarded. To let running items finish, %s.";
      print(template.formatted(names.describe(attempt.index(), attempt.item()), advice));
    }
  }

  /**
   * Prints work that was discarded. The end of a lease is also sent as a {@link WorkerReport},
   * because the outage that caused it may make the coordinator miss the ledger's own announcement.
   */
  void discarded(WorkerEffect.Discarded attempt) {
    String sentence =
        "discarded the work on %s, which began %s s earlier: %s."
            .formatted(
                names.describe(attempt.item().index(), attempt.item().body()),
                attempt.ageMillis() / 1_000,
                attempt.leaseEnded()
                    ? "its lease has ended. To let long items survive a longer outage, "
                        + (isHosted ? "give the Job a longer lease()" : "raise --max-lease")
                    : "the worker or its Job was stopped");
    print(sentence);
    if (attempt.leaseEnded()) {
      var _ = send(new WorkerReport(WorkerReport.Kind.DISCARDED, worker, sentence));
    }
  }

  private void print(String sentence) {
    err.println(isHosted ? sentence : "gleaner worker: " + sentence);
  }

  public void report(WorkerReport.Kind kind, String sentence) {
    var _ = send(new WorkerReport(kind, worker, sentence));
  }

  /** Reports why an item waits. A lost report is not repeated, because it would be out of date. */
  @Override
  public void pausing(Commit commit, CommitOutcome answer) {
    PauseReport.of(commit, answer, names).sendTo(streams);
  }

  @Override
  public void connected() {
    List<WorkerReport> waiting = new ArrayList<>();
    unsent.drainTo(waiting);
    for (WorkerReport report : waiting) {
      var _ = send(report);
    }
  }

  /** Sends a report. If that fails, it is sent again when the ledger is back. */
  CompletableFuture<?> send(WorkerReport report) {
    return report
        .sendTo(streams)
        .toCompletableFuture()
        .whenComplete((state, error) -> {
          if (error != null) {
            unsent.add(report);
          }
        });
  }
}
