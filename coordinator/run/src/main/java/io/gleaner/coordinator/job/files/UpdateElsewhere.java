package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.GleanerException;
import io.gleaner.statefolder.StateEntry;
import java.util.Optional;

/**
 * Lets a state folder join a Job that was updated from another one. If the folder has the log of an
 * earlier version of the list, the Job continues that log, as it would after an update here.
 *
 * @param files the Job's files in this folder, which have no log yet
 * @param earlier what the Job has kept from earlier versions, without the offsets of another log
 */
public record UpdateElsewhere(JobFiles files, EarlierResults earlier) {
  /** Stores what the Job has kept, and moves the earlier log to its new name. */
  public void join() {
    for (JobEntries old : JobEntries.having(StateEntry.RESULTS, files.folder())) {
      Optional<EarlierResults> continued = continuing(new JobFiles(old.folder(), old.uid()));
      if (continued.isPresent()) {
        files.keepEarlier(continued.get());
        // The checked notes say how this folder made its results, which is not true of the others.
        UnknownResults.move(
            old,
            files.entries(),
            entry ->
                entry.is(StateEntry.Fate.KEPT_ON_UPDATE)
                    && entry.durability() != StateEntry.Durability.CHECKED_NOTE);
        return;
      }
    }
    files.keepEarlier(earlier);
  }

  /** Returns {@link #earlier} with the offsets of the given log, if the Job can continue that. */
  private Optional<EarlierResults> continuing(JobFiles old) {
    try {
      if (earlier.rewritten() != null || !old.earlier().uid().equals(earlier.uid())) {
        return Optional.empty();
      }
      try (ResultLog log = old.followLog(old.results())) {
        // After a rollback of the ledger, the log may have indexes that now belong to other items.
        return Optional.of(log.toNext(old.shownBytes(), earlier.standing()))
            .filter(own -> own.count() <= earlier.count())
            .map(own ->
                new EarlierResults(
                    earlier.uid(), earlier.count(), own.bytes(), own.shown(), own.standing()));
      }
    } catch (GleanerException e) {
      // A log that cannot be understood is set aside, like that of any other Job.
      return Optional.empty();
    }
  }
}
