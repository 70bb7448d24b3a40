package io.gleaner.coordinator.job.files;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.Notices;
import io.gleaner.item.WorkItem;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LogReader;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.statefolder.CheckpointList;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps track of where a Job's runs have put checkpoints, so that they are deleted with the Job.
 */
public final class CheckpointPlaces {
  private CheckpointPlaces() {}

  /**
   * Records this run's place, removes the checkpoints of earlier Jobs with the same name, and
   * reports those that this run will not use.
   *
   * @param lineage the uid of the first version of the Job whose checkpoints may be used
   * @return whether an earlier run of this Job may have left checkpoints for this one
   */
  public static boolean record(
      JobFiles files, String lineage, HandlerSettings handler, Notices notices) {
    StateFolder state = files.folder();
    boolean wanted = handler.get(JobSettings.CHECKPOINTS);
    CheckpointFolder own =
        CheckpointFolder.of(Path.of(handler.get(JobSettings.CHECKPOINT_DIR)), state.job(), lineage);
    List<CheckpointFolder> listed = CheckpointList.read(state);
    List<CheckpointFolder> kept = new ArrayList<>(wanted ? List.of(own) : List.of());
    for (CheckpointFolder earlier : listed) {
      if (kept.contains(earlier)) {
        continue;
      }
      int items = earlier.lists().stream().mapToInt(list -> list.items().size()).sum();
      String fate;
      if (earlier.path().endsWith(own.path().getFileName())) {
        kept.add(earlier);
        fate = "are in %s, which this run does not use.".formatted(earlier.path());
      } else {
        earlier.remove();
        fate = "were discarded, because the Job has started anew.";
      }
      if (items > 0) {
        notices.say("the checkpoints of %s %s".formatted(Texts.count(items, "item"), fate));
      }
    }
    CheckpointList.write(state, kept);
    return wanted && listed.contains(own);
  }

  /** Returns whether this machine sees a checkpoint of the Job. */
  public static boolean areAnyHere(JobFiles files) {
    return CheckpointList.read(files.folder()).stream()
        .flatMap(folder -> folder.lists().stream())
        .anyMatch(list -> !list.items().isEmpty());
  }

  /**
   * Prepares the checkpoints that this machine sees for the next version of the list. It removes
   * those of finished items, and labels those that do not identify their items. No item may be
   * running, and the Job's results must have been collected. It is safe to repeat.
   */
  public static void handOn(JobFiles files, ResultLog log) {
    for (CheckpointFolder place : CheckpointList.read(files.folder())) {
      CheckpointFolder list = place.ofList(files.uid());
      Set<Long> saved = new HashSet<>(list.items());
      if (!saved.isEmpty()) {
        log.read(
            log.earlier().bytes(),
            entry -> {
              long index = log.numbering().toLedger(entry.outcome().index());
              if (entry.outcome().done() && saved.remove(index)) {
                list.remove(index);
              } else if (saved.contains(index)) {
                label(list, new WorkItem(index, entry.outcome().item()));
              }
            });
        labelInterrupted(list, saved, files.logs());
      }
    }
  }

  /** An item that was interrupted has no result, but the log of its attempt names it. */
  private static void labelInterrupted(CheckpointFolder list, Set<Long> saved, LogFolder logs) {
    if (saved.stream().anyMatch(index -> !list.unidentified(index).isEmpty())) {
      new LogReader(
              logs,
              attempt -> {
                if (attempt.hasWholeItem() && saved.contains(attempt.index())) {
                  label(list, attempt.workItem());
                }
                return null;
              })
          .poll(LogFeed.NONE);
    }
  }

  private static void label(CheckpointFolder list, WorkItem item) {
    if (list.unidentified(item.index()).isEmpty()) {
      return;
    }
    Path label = list.label(item.index());
    try (DraftFile draft = DraftFile.beside(label)) {
      Files.write(draft.path(), item.body().array());
      draft.commit();
    } catch (IOException e) {
      throw FileErrors.writing(label, e);
    }
  }

  /** Keeps a run in another folder from using checkpoints that do not identify their folder. */
  static void leaveFolder(StateFolder state) {
    for (CheckpointFolder place : CheckpointList.read(state)) {
      for (long index : place.items()) {
        for (Path saved : place.unidentified(index)) {
          try {
            OwnPath.renameToFreeName(
                saved, saved.resolveSibling(saved.getFileName() + ".other-folder"));
          } catch (IOException e) {
            throw FileErrors.writing(saved, e);
          }
        }
      }
    }
  }
}
