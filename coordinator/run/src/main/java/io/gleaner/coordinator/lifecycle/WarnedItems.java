package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.WorkerReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Says once in a run that items which succeed after a warning count as done. Not thread-safe. */
final class WarnedItems {
  private final JobSession session;
  private final Consumer<String> notices;
  private long readTo;
  private long done;
  private boolean said;

  /** Skips the reports that workers made during earlier runs. */
  WarnedItems(JobSession session, Consumer<String> notices) {
    this.session = session;
    this.notices = notices;
    List<WorkerReport> unused = newReports();
  }

  /** Looks for a report if more items are done. A worker sends it before it commits the item. */
  void check(JobSummary job) {
    if (!said && job.done() != done) {
      done = job.done();
      Optional<WorkerReport> first =
          newReports().stream()
              .filter(it -> it.kind() == WorkerReport.Kind.DONE_AFTER_WARNING)
              .findFirst();
      said = first.isPresent();
      first.map(WorkerReport::sentence).ifPresent(notices);
    }
  }

  private List<WorkerReport> newReports() {
    ByteStreams.Slice slice =
        session.calls().streams(streams -> WorkerReport.read(streams, readTo));
    readTo = slice.end();
    return WorkerReport.parse(slice);
  }
}
