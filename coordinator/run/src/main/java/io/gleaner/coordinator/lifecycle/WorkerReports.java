package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LeftFilesReport;
import io.gleaner.ledger.WorkerReport;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Shows what workers report about their items during a run, and fails a Job whose only products are
 * left files. Not thread-safe.
 */
final class WorkerReports {
  /** Workers that others have started may count their left files just after the Job has ended. */
  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration COUNT_INTERVAL = Duration.ofMillis(50);

  /** The reason with which a Job fails if its only products would stay on a host. */
  private static final String FILES_LEFT = "FilesLeft";

  private final JobSession session;
  private final Notices notices;
  private final LeftFileNotices leftFiles;
  private final SuccessNotices successes;
  private final FrontEnd frontEnd;
  private final BooleanSupplier hasPrintedResults;
  private long readTo;
  private long ended;
  private boolean namedWarnedItem;

  /** Skips the reports that workers made during earlier runs, unless they concern results. */
  WorkerReports(JobSession session, RunOwner owner, BooleanSupplier hasPrintedResults) {
    this.hasPrintedResults = hasPrintedResults;
    this.session = session;
    this.notices = owner.notices();
    this.leftFiles = new LeftFileNotices(owner.frontEnd(), Notices.to(owner::filesLeft));
    this.frontEnd = owner.frontEnd();
    this.successes = new SuccessNotices(session);
    newReports().forEach(successes::add);
  }

  /** Looks for reports if more items have ended. A worker sends them before it commits the item. */
  void check(JobSnapshot job) {
    if (job.done() + job.failed() != ended) {
      ended = job.done() + job.failed();
      show();
    }
  }

  /** Shows the last reports, once the workers have ended. */
  void finish(WorkerPool workers, StopToken stop) {
    long deadline = System.nanoTime() + COUNT_TIMEOUT.toNanos();
    do {
      show();
    } while (leftFiles.awaitsCount()
        && System.nanoTime() - deadline < 0
        && stop.pause(COUNT_INTERVAL));
    leftFiles.summarize(workers::loginTo);
    successes.notices(frontEnd).forEach(notices::say);
  }

  private void show() {
    for (WorkerReport report : newReports()) {
      successes.add(report);
      LeftFilesReport.of(report).ifPresent(left -> found(report.worker(), left));
      if (report.kind() == WorkerReport.Kind.DONE_AFTER_WARNING && !namedWarnedItem) {
        namedWarnedItem = true;
        notices.say(report.sentence());
      }
    }
  }

  private void found(String worker, LeftFilesReport report) {
    if (report.isOnlyProduct()
        && report.count() == LeftFilesReport.NOT_COUNTED
        && !hasPrintedResults.getAsBoolean()) {
      session.asLeader(token -> new LedgerRequest.Fail(token, FILES_LEFT));
    }
    leftFiles.add(worker, report);
  }

  private List<WorkerReport> newReports() {
    ByteStreams.Slice slice =
        session.calls().streams(streams -> WorkerReport.read(streams, readTo));
    readTo = slice.end();
    return WorkerReport.parse(slice);
  }
}
