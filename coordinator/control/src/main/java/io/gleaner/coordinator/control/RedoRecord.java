package io.gleaner.coordinator.control;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.ResultBackups;
import io.gleaner.ledger.LedgerSpec;
import java.nio.file.Path;

/**
 * What the ledger knows about a Job that {@code fill --redo-all} has made. The Job's parameters say
 * that it is a redo, and a note says that a {@code fill --follow} has yet to deliver its end.
 *
 * <p>A later {@code fill --redo-all} continues an unfinished redo if it has the same list. If it
 * also has {@code --update}, it continues the redo as an update. A redo is unfinished until it
 * first ends, so one that {@code retry} has reopened is not continued. A {@code fill --follow} also
 * continues a redo whose last follower was stopped before it had delivered the results and the
 * notification. A fill that has waited for a running redo continues it, even if it ends meanwhile.
 */
public record RedoRecord(JobSession session) {
  private static final String STREAM = "run/redo";

  private static boolean isRedo(LedgerSpec spec) {
    return JobParameters.inputRule(spec.parameters()).redo();
  }

  /** Returns whether a process that has followed the Job has not delivered its end. */
  boolean isUndelivered() {
    return isRedo(session.spec()) && session.readNote(STREAM).equals(session.uid());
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
      session.durably(() -> session.calls().streams(streams -> streams.writeNote(STREAM, note)));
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
