package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.AppendChannel;
import io.gleaner.failure.Notices;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps the results of Jobs that the ledger does not know. They may belong to other servers, or to
 * a ledger that will be restored, so they are set aside with all files of their Job.
 */
public record UnknownResults(StateFolder folder) {
  private StateFolder aside() {
    return new StateFolder(folder.job(), folder.file(StateEntry.SET_ASIDE.fileName()));
  }

  /** Returns whether any results are set aside. */
  public boolean exist() {
    return aside().exists();
  }

  /** Sets aside every Job with results but the given one, and tells the user of each. */
  void setAsideAllBut(JobEntries own, Notices notices) {
    for (JobEntries other : withResults(folder)) {
      if (!other.equals(own)) {
        JobEntries kept = new JobEntries(aside().create(), other.uid());
        move(other, kept, entry -> true);
        Path log = kept.file(StateEntry.RESULTS);
        notices.say(
            "the ledger does not know the stored results of an earlier job %s, which may have run on other servers. They are set aside in %s (%s), and are used again when a command finds their ledger. gleaner delete %1$s removes them too."
                .formatted(folder.job(), log, Texts.size(sizeOf(log))));
      }
    }
  }

  /** Brings a Job's files back, if they were set aside. */
  void restore(JobEntries own) {
    if (!exist()) {
      return;
    }
    JobEntries kept = new JobEntries(aside(), own.uid());
    // A log in the folder is newer, and is in use.
    if (own.file(StateEntry.RESULTS).toFile().length() == 0) {
      move(kept, own, entry -> true);
    }
    if (aside().names().isEmpty()) {
      folder.delete(StateEntry.SET_ASIDE.fileName());
    }
  }

  /** The log moves last, so that the next process completes the move if this one is killed. */
  static void move(JobEntries from, JobEntries to, Predicate<StateEntry> selected) {
    from.moveTo(to, entry -> entry != StateEntry.RESULTS && selected.test(entry));
    from.moveTo(to, StateEntry.RESULTS::equals);
    AppendChannel.syncFolder(to.folder().path());
  }

  /** Returns the Job whose log in the folder was written last, for a folder without a ledger. */
  public Optional<JobFiles> latest() {
    return Stream.concat(withResults(folder).stream(), withResults(aside()).stream())
        .max(Comparator.comparingLong(it -> it.file(StateEntry.RESULTS).toFile().lastModified()))
        .map(it -> new JobFiles(it.folder(), it.uid()));
  }

  private static List<JobEntries> withResults(StateFolder in) {
    return JobEntries.having(StateEntry.RESULTS, in).stream()
        .filter(it -> it.file(StateEntry.RESULTS).toFile().length() > 0)
        .toList();
  }

  /** Returns the bytes of a log and of its large outputs. */
  private static long sizeOf(Path log) {
    File[] large = OutputFolder.beside(log).path().toFile().listFiles();
    return log.toFile().length()
        + Stream.ofNullable(large).flatMap(Stream::of).mapToLong(File::length).sum();
  }
}
