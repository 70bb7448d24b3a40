package io.gleaner.coordinator.results.place;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.UpdateElsewhere;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.store.EarlierResults;
import java.util.Optional;

/**
 * The ledger's copy of what a Job has kept from earlier versions of its list. With it, another
 * machine can read the Job's logs, and tell which of those results it lacks.
 */
public final class EarlierRecord {
  private static final String STREAM = "run/earlier";

  private EarlierRecord() {}

  static void store(JobSession session, EarlierResults earlier) {
    String note = session.uid() + " " + earlier.withoutOffsets().json();
    session.writeNote(STREAM, note);
  }

  /**
   * Gives the record to a state folder that has no log of the Job yet, and returns the files. Call
   * it before {@link JobFiles#prepare}, which would set the log of an earlier version aside.
   */
  public static JobFiles adopt(JobSession session, JobFiles files) {
    if (!files.hasLog() && files.earlier().uid().equals(session.uid())) {
      String[] note = session.readNote(STREAM).split(" ", 2);
      if (note.length == 2 && note[0].equals(session.uid())) {
        parse(note[1]).ifPresent(earlier -> new UpdateElsewhere(files, earlier).join());
      }
    }
    return files;
  }

  /** Other programs can write to the ledger, and the uid goes into every line unescaped. */
  private static Optional<EarlierResults> parse(String json) {
    try {
      return Optional.of(EarlierResults.parse(json).withoutOffsets())
          .filter(earlier -> earlier.uid().matches("[A-Za-z0-9.-]+"));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
