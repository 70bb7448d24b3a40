package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.Notices;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The results of the last Jobs that {@code fill --redo-all} has replaced. Each set is a log of
 * results, named {@code N.jsonl} with a number that grows.
 *
 * <p>A Job is marked before it leaves the ledger, and its log moves only after that. So the log is
 * in its place for as long as the ledger has the Job, and the next Job of the name completes the
 * move after a kill.
 */
public record SavedResults(StateFolder folder) {
  private static final int KEPT_SETS = 5;
  private static final String ENDING = ".jsonl";

  /** Durably marks a Job that is about to be deleted, and whose log has all its results. */
  public static void mark(JobFiles files) {
    files.entries().write(Map.of(StateEntry.REDONE, "The Job was replaced by a redo.\n"));
  }

  /** Saves the logs of all marked Jobs but the current one. */
  void saveAllBut(JobEntries current, Notices notices) {
    for (JobEntries replaced : JobEntries.having(StateEntry.REDONE, folder)) {
      if (!replaced.equals(current) && replaced.file(StateEntry.RESULTS).toFile().length() > 0) {
        notices.remark(
            "the earlier results of job %s are saved in %s."
                .formatted(folder.job(), save(replaced)));
      }
    }
  }

  private Path save(JobEntries replaced) {
    StateFolder sets =
        new StateFolder(folder.job(), folder.file(StateEntry.SAVED_RESULTS.fileName())).create();
    List<Long> numbers = numbersIn(sets);
    String name = (numbers.isEmpty() ? 1 : numbers.getLast() + 1) + ENDING;
    // The log moves last, so a process that repeats these steps chooses the same number.
    move(replaced.name(StateEntry.LARGE_OUTPUTS), sets, name + OutputFolder.SUFFIX);
    move(replaced.name(StateEntry.RESULTS), sets, name);
    AppendChannel.syncFolder(sets.path());
    for (long old : numbers.subList(0, Math.max(0, numbers.size() + 1 - KEPT_SETS))) {
      sets.delete(old + ENDING + OutputFolder.SUFFIX);
      sets.delete(old + ENDING);
    }
    return sets.file(name);
  }

  private static List<Long> numbersIn(StateFolder sets) {
    return sets.names().stream()
        .filter(name -> name.matches("[1-9][0-9]{0,17}\\.jsonl"))
        .map(name -> Long.valueOf(name.substring(0, name.length() - ENDING.length())))
        .sorted()
        .toList();
  }

  private void move(String name, StateFolder sets, String newName) {
    try {
      folder.own().child(name).moveTo(sets.own().child(newName));
    } catch (NoSuchFileException e) {
      // The Job has no large outputs, or an earlier process has already moved them.
    } catch (IOException e) {
      throw FileErrors.writing(sets.file(newName), e);
    }
  }
}
