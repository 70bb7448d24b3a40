package io.gleaner.coordinator.control;

import io.gleaner.coordinator.job.description.JobParameters;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.ResultBackups;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerSpec;
import java.nio.file.Path;

/**
 * What the ledger knows about a Job that {@code fill --redo-all} has made. The Job's parameters say
 * that it is a redo, and a note says that a {@code fill --follow} has yet to deliver its end.
 */
public record RedoRecord(JobSession session) {
  private static final String STREAM = "run/redo";

  static boolean isRedo(LedgerSpec spec) {
    return JobParameters.inputRule(spec.parameters()).redo();
  }

  /**
   * Returns whether another {@code fill --redo-all} continues the Job instead of replacing it.
   *
   * @param wasRunning whether the Job had not ended when that fill began to wait for the lead
   */
  boolean isContinuedBy(FillRequest request, boolean wasRunning) {
    JobSummary job = session.summary();
    // A redo that a retry has reopened had ended, and most of its results are those of that time.
    if (!isRedo(job.spec()) || job.generation() > 1) {
      return false;
    }
    return switch (job.view().reason()) {
      case JobView.CANCELLED, ReplacedJob.REDONE -> false;
      // An update of the redo was killed after it had ended the Job.
      case ReplacedJob.LIST_UPDATED -> request.has(FillRequest.Flag.UPDATE);
      default ->
          wasRunning
              || !job.ended()
              || (request.has(FillRequest.Flag.FOLLOW)
                  && session.readNote(STREAM).equals(session.uid()));
    };
  }

  /** Notes that this process follows the Job, so that its successor delivers what it has not. */
  void beginFollowing() {
    write(session.uid());
  }

  /** Notes that the results and the end have been delivered, so that the next redo starts anew. */
  public void finishFollowing() {
    if (isRedo(session.spec()) && !session.readNote(STREAM).isEmpty()) {
      write("");
    }
  }

  private void write(String note) {
    if (isRedo(session.spec())) {
      var unused =
          session.durably(
              () -> session.calls().streams(streams -> streams.writeNote(STREAM, note)));
    }
  }

  /**
   * Empties the user's file of JSON Lines if it has the results of a Job that this redo has
   * replaced, and keeps those beside it. Call it before the file is opened.
   */
  public void makeRoomIn(Path file, JobFiles files) {
    if (isRedo(session.spec())) {
      new ResultBackups(session.notices()).moveRedoneLines(file, session.job(), files.earlier());
    }
  }
}
