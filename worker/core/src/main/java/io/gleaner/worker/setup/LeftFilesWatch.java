package io.gleaner.worker.setup;

import io.gleaner.failure.FrontEnd;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LeftFilesReport;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.runtime.JobListener;
import io.gleaner.worker.scratch.LeftFiles;
import io.gleaner.worker.scratch.ScratchFolders;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends a worker's reports about left files to its run, and counts the files when it leaves. */
final class LeftFilesWatch implements JobListener {
  /** How long a worker that is leaving waits for the ledger to take its counts. */
  private static final long SEND_TIMEOUT_MILLIS = 1_000;

  private final WorkerRun run;
  private final Handler handler;
  private final AttemptReporter reporter;
  private final PrintStream err;
  private final LeftFiles files;
  private volatile CompletableFuture<?> lastSent = CompletableFuture.completedFuture(null);

  LeftFilesWatch(
      WorkerRun run,
      ScratchFolders scratch,
      Handler handler,
      AttemptReporter reporter,
      PrintStream err) {
    this.run = run;
    this.handler = handler;
    this.reporter = reporter;
    this.err = err;
    this.files =
        new LeftFiles(
            run.handling(),
            run.place().host(),
            scratch,
            () -> Stopwatch.start().startedAt(),
            this::send);
  }

  private void send(LeftFilesReport report) {
    lastSent = reporter.send(report.from(run.who().id()));
    // A separately started worker prints the report too, because there may be no run to show it.
    if (run.who().uid().isEmpty() && report.count() != 0) {
      err.println(
          "gleaner worker: "
              + (report.count() > 0
                  ? report.summary(report.count())
                  : report.notice(FrontEnd.RUN)));
    }
  }

  @Override
  public void joined(String uid, LedgerSpec spec) {
    files.joined(spec.lineage(uid));
    handler.reportTo(files);
  }

  @Override
  public void leaving() {
    if (run.handling().isStream()) {
      // Its programs may still have temporary files, or write their results as they exit.
      handler.close();
    }
    files.finish();
    lastSent
        .handle((state, error) -> true)
        .completeOnTimeout(false, SEND_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }
}
