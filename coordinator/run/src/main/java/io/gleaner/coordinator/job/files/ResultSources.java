package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.SourceChange;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.job.sources.SourceRecord;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.statefolder.Note;
import io.gleaner.statefolder.StateEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Keeps a Job's {@link SourceRecord}, and compares a run's sources with it. */
public final class ResultSources {
  private ResultSources() {}

  /**
   * Records the sources of a run, once the user has had to choose about any changes.
   *
   * @param hasResults whether results or checkpoints of earlier runs still count
   * @param accept whether the user has accepted all changes
   * @param notes receives the new record
   */
  public static void record(
      JobFiles files,
      JobSnapshot job,
      WorkSources now,
      boolean hasResults,
      boolean accept,
      JobNotes notes) {
    Note note = files.sources();
    SourceRecord record = read(files);
    if (accept) {
      record = record.accepting(now);
    } else if (hasResults && note.text().isPresent()) {
      if (job.ended()) {
        record.complete(now);
      } else {
        record.add(now);
      }
    } else if (job.ended() || (hasResults && note.isDamaged())) {
      // A damaged note stays so, or a later run would take the results for those of this one.
      return;
    } else {
      record = SourceRecord.of(now);
    }
    if (!note.text().equals(Optional.of(record.text()))) {
      notes.put(StateEntry.SOURCES, record.text());
    }
  }

  /** Returns clauses for the sources of some roles that differ, or may differ, from the record. */
  public static List<String> differences(JobFiles files, WorkSources now, Predicate<Role> roles) {
    return files.sources().isDamaged()
        ? List.of(files.describeDamage(StateEntry.SOURCES))
        : changes(files, now).only(roles).clauses();
  }

  /** Returns how the sources differ from an earlier run's, without recording them. */
  public static SourceChanges changes(JobFiles files, WorkSources now) {
    List<SourceChange> changes =
        files.sources().text().map(text -> SourceRecord.parse(text).changes(now)).orElse(List.of());
    return new SourceChanges(files.folder().job().value(), changes);
  }

  /**
   * Prepares the record of a refreshed Job's next version.
   *
   * @param keepsResults whether any results of the current version count in the next
   * @param accept whether they count as made from these sources
   */
  public static void handOn(
      JobFiles files, WorkSources now, boolean keepsResults, boolean accept, JobNotes notes) {
    SourceRecord next =
        !keepsResults || files.sources().text().isEmpty()
            ? SourceRecord.of(now)
            : accept ? read(files).accepting(now) : read(files);
    notes.put(StateEntry.SOURCES, next.text());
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
