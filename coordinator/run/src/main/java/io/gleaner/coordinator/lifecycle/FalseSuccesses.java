package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LeftFilesReport;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.WorkerReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes failed items of the done ones that are known to be wrong: those whose only product is a
 * left file, and the {@link StoredDoubts}. Any process may do so at any time, because a result that
 * has been retracted is no longer a success in the log. Not thread-safe.
 */
public final class FalseSuccesses {
  private final JobSession session;
  private final FrontEnd frontEnd;
  private final StoredDoubts doubts;
  private final List<Loss> losses = new ArrayList<>();

  /** The number of wrong results that an update has kept, whose items the ledger does not have. */
  private long outsideLedger;

  private record Loss(String worker, LeftFilesReport report) {
    boolean concerns(ItemResult result) {
      return worker.equals(result.worker()) && report.mayBeOf(result);
    }
  }

  /** Reads what is known now. */
  public FalseSuccesses(JobSession session, JobFiles files, FrontEnd frontEnd) {
    this.session = session;
    this.frontEnd = frontEnd;
    List<WorkerReport> reports =
        WorkerReport.parse(session.calls().streams(streams -> WorkerReport.read(streams, 0)));
    this.doubts = new StoredDoubts(session.spec(), files, reports);
    for (WorkerReport report : reports) {
      LeftFilesReport.of(report)
          .filter(LeftFilesReport::isOnlyProduct)
          .ifPresent(left -> losses.add(new Loss(report.worker(), left)));
    }
  }

  /** Returns whether an item has succeeded and printed something. */
  static boolean hasPrintedResults(ResultLog log) {
    AtomicBoolean found = new AtomicBoolean();
    log.read(
        0,
        entry -> {
          if (entry.outcome().done() && entry.outcome().outputSize() > 0) {
            found.set(true);
          }
        });
    return found.get();
  }

  /**
   * Retracts the wrong results, and returns whether there were any.
   *
   * @param fetch adds the results that wait in the ledger to the log
   */
  public boolean retract(ResultLog log, Runnable fetch) {
    if (doubts.isEmpty() && losses.isEmpty()) {
      return false;
    }
    fetch.run();
    if (!losses.isEmpty() && hasPrintedResults(log)) {
      losses.clear();
    }
    List<LedgerRequest.Retract> requests = new ArrayList<>();
    outsideLedger = 0;
    log.read(
        0,
        entry -> {
          ItemResult result = entry.outcome();
          Optional<String> error =
              result.done() && log.isNewest(entry) ? errorOf(result) : Optional.empty();
          if (error.isPresent() && log.numbering().isInLedger(result.index())) {
            WorkItem item = new WorkItem(log.numbering().toLedger(result.index()), result.item());
            requests.add(new LedgerRequest.Retract(0, item, result.startedAt(), error.get()));
          } else if (error.isPresent()) {
            outsideLedger++;
          }
        });
    if (requests.isEmpty()) {
      return false;
    }
    session.retract(requests);
    fetch.run();
    return true;
  }

  private Optional<String> errorOf(ItemResult result) {
    return doubts.concern(result)
        ? Optional.of(StoredDoubts.ERROR)
        : losses.stream()
            .filter(loss -> loss.concerns(result))
            .findFirst()
            .map(loss -> loss.report.error(frontEnd));
  }

  /**
   * Throws if something is wrong that {@link #retract} could not turn into a failed item. Call it
   * once the results have been delivered. It does nothing unless the Job is complete.
   */
  public void requireNoneLeft(JobSnapshot job) {
    if (job.view().phase() != Phase.COMPLETE) {
      return;
    }
    if (session.spec().discardsResults() && !losses.isEmpty()) {
      throw GleanerException.permanent(
          "The items of job %s have ended, but %s."
              .formatted(session.job(), losses.get(0).report.error(frontEnd)));
    }
    if (outsideLedger > 0 && !JobParameters.takesMessages(session.spec())) {
      throw GleanerException.permanent(
          "Job %s has kept the results of %s from an earlier list, in each of which %s. To run those items again, give the list with --update."
              .formatted(session.job(), Texts.count(outsideLedger, "item"), StoredDoubts.ERROR));
    }
  }
}
