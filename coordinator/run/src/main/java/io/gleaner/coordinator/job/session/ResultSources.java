package io.gleaner.coordinator.job.session;

import io.gleaner.config.Note;
import io.gleaner.config.StateEntry;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.SourceChange;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.job.sources.SourceRecord;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.failure.Advice;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSummary;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Keeps a Job's {@link SourceRecord}, and compares a run's sources with it. */
public final class ResultSources {
  private ResultSources() {}

  /**
   * Compares this run's sources with those of the Job's results, and records them.
   *
   * @param accept whether the user has accepted a change, so that later runs need not mention it
   * @param checkpoints whether items may continue from the checkpoints of an earlier run
   * @param notes receives the new record
   * @param notices is told if the record is damaged
   */
  public static SourceChanges compare(
      JobFiles files,
      JobSummary job,
      WorkSources now,
      boolean accept,
      boolean checkpoints,
      JobNotes notes,
      Consumer<Advice> notices) {
    boolean hasResults = job.done() > 0 || files.haveEarlier() || checkpoints;
    Note note = files.sources();
    Optional<SourceRecord> stored = note.text().filter(text -> hasResults).map(SourceRecord::parse);
    List<SourceChange> changes = stored.map(record -> record.changes(now)).orElse(List.of());
    if (note.isDamaged() && hasResults && !accept) {
      // The note stays damaged, so that no later run takes the results for those of this one.
      notices.accept(
          Advice.of(
              "Gleaner cannot tell whether the results of job %s are up to date, because %s. To run all items again, %s. To keep their results, %s once.",
              job.job(),
              files.describeDamage(StateEntry.SOURCES),
              Remedy.REFRESH_AND_REDO_ALL,
              Remedy.KEEP_RESULTS));
    } else if (stored.isPresent() && !accept) {
      SourceRecord record = stored.get();
      if (job.ended()) {
        record.complete(now);
      } else {
        record.add(now);
      }
      if (!note.text().equals(Optional.of(record.text()))) {
        notes.put(StateEntry.SOURCES, record.text());
      }
    } else if (accept || !job.ended()) {
      notes.put(StateEntry.SOURCES, SourceRecord.of(now).text());
    }
    return new SourceChanges(job.job(), changes, accept, checkpoints);
  }

  /** Returns a clause for each piece of code that differs, or may differ, from an earlier run's. */
  public static List<String> changedCode(JobFiles files, WorkSources now) {
    if (files.sources().isDamaged()) {
      return List.of(files.describeDamage(StateEntry.SOURCES));
    }
    return changes(files, now).only(Role::isCode).all().stream()
        .map(change -> change.name() + " has changed")
        .toList();
  }

  /** Returns how the sources differ from an earlier run's, without recording them. */
  public static SourceChanges changes(JobFiles files, WorkSources now) {
    List<SourceChange> changes =
        files.sources().text().map(text -> SourceRecord.parse(text).changes(now)).orElse(List.of());
    return new SourceChanges(files.folder().job().value(), changes, false, false);
  }

  /**
   * Prepares the record of a refreshed Job's next version.
   *
   * @param accept whether all results count as made from these sources
   */
  public static void handOn(JobFiles files, WorkSources now, boolean accept, JobNotes notes) {
    boolean keeps = !accept && files.sources().text().isPresent();
    notes.put(StateEntry.SOURCES, (keeps ? read(files) : SourceRecord.of(now)).text());
  }

  /** Returns the record, which is empty if it is missing or damaged. */
  public static SourceRecord read(JobFiles files) {
    return SourceRecord.parse(files.sources().text().orElse(""));
  }

  /** Records a digest that is found during a run. A damaged record stays so. */
  public static void add(JobFiles files, String name, String digest) {
    update(files, record -> record.add(name, digest));
  }

  /** Forgets a digest that a run has recorded at its start. */
  public static void remove(JobFiles files, String name, String digest) {
    update(files, record -> record.remove(name, digest));
  }

  /** Records the digests that the images of another record have had. */
  public static void addImages(JobFiles files, SourceRecord other) {
    update(files, record -> record.addImages(other));
  }

  private static synchronized void update(JobFiles files, Consumer<SourceRecord> change) {
    if (!files.sources().isDamaged()) {
      SourceRecord record = read(files);
      change.accept(record);
      JobNotes notes = files.notes();
      notes.put(StateEntry.SOURCES, record.text());
      notes.write();
    }
  }
}
