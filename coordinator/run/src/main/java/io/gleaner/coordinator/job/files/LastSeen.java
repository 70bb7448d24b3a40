package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.redis.StoredJob;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.util.Optional;

/**
 * A note in a Job's state folder from which {@code gleaner status} lists the Job without starting
 * its servers. A run removes the note when it begins and writes it when it ends, so a killed run
 * leaves none.
 *
 * @param done the finished and the total items, as in {@code 56/100}
 * @param openedAt when the Job was created, in milliseconds since the epoch, or 0 if unknown
 */
public record LastSeen(String status, String done, long openedAt) {
  /** The status of a Job that has not ended and that no run works on. */
  public static final String INTERRUPTED = "Interrupted";

  private static final LastSeen NEWER = new LastSeen("NewerVersion", "-", 0);
  private static final String FILE = StateEntry.LAST_SEEN.fileName();

  public static LastSeen of(StateFolder folder, JobSnapshot job) {
    return of(Texts.status(job), new JobFiles(folder, job.uid()).counts(job), job.openedAt());
  }

  static LastSeen of(String status, ListCounts counts, long openedAt) {
    String total = counts.total().isEmpty() ? "?" : Long.toString(counts.total().getAsLong());
    return new LastSeen(status, counts.done() + "/" + total, openedAt);
  }

  public static LastSeen ofStopped(StoredJob job) {
    return of(job, INTERRUPTED);
  }

  public static LastSeen of(StoredJob job, String statusIfActive) {
    Phase phase = job.phase();
    if (job.isNewer() || phase == null) {
      return NEWER;
    }
    String total = job.total() < 0 ? "?" : Long.toString(job.total());
    return new LastSeen(
        phase.terminal() ? phase.text() : statusIfActive, job.done() + "/" + total, job.openedAt());
  }

  public static Optional<LastSeen> read(StateFolder folder) {
    return folder
        .note(FILE)
        .filter(text -> text.matches("\\S+ \\S+ [0-9]{1,18}"))
        .map(text -> text.split(" ", 3))
        .map(words -> new LastSeen(words[0], words[1], Long.parseLong(words[2])));
  }

  public static void write(StateFolder folder, JobSession session) {
    try {
      JobSnapshot job = session.withLaterRound(session.summary());
      LastSeen seen = of(folder, job);
      String status = job.ended() ? seen.status : INTERRUPTED;
      new LastSeen(status, seen.done, seen.openedAt).write(folder);
    } catch (GleanerException e) {
      // Only the listing of gleaner status lacks the note. The run's outcome is not affected.
    }
  }

  public void write(StateFolder folder) {
    folder.write(FILE, status + " " + done + " " + openedAt + "\n");
  }

  public static void remove(StateFolder folder) {
    folder.delete(FILE);
  }
}
