package io.gleaner.coordinator.results.place;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;

/**
 * The ledger's record of how many results the last finished run has printed. With it, an update
 * from another state folder does not print them again.
 */
public final class PrintedRecord {
  private static final String STREAM = "run/printed";

  private PrintedRecord() {}

  /** Records that all results that have left the ledger were printed. */
  public static void store(JobSession session) {
    String note = session.uid() + " " + session.summary().resultsFrom();
    session.writeNote(STREAM, note);
  }

  /** Returns whether a run has finished, and the Job has gained no result since. */
  public static boolean coversAllResults(JobSession session) {
    JobSnapshot job = session.summary();
    String note = session.readNote(STREAM);
    return note.equals(session.uid() + " " + (job.resultsFrom() + job.waitingResults()));
  }
}
