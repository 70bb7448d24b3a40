package io.gleaner.coordinator.job.session;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps track of where a Job's runs have put checkpoints, so that they are deleted with the Job.
 */
public final class CheckpointPlaces {
  private CheckpointPlaces() {}

  /**
   * Records this run's place, removes the checkpoints of earlier Jobs with the same name, and
   * reports those that this run will not use.
   *
   * @return whether an earlier run of this Job may have left checkpoints for this one
   */
  public static boolean record(JobFiles files, HandlerSettings handler, Consumer<String> notices) {
    StateFolder state = files.folder();
    boolean wanted = handler.get(JobSettings.CHECKPOINTS);
    CheckpointFolder own =
        CheckpointFolder.of(
            Path.of(handler.get(JobSettings.CHECKPOINT_DIR)), state.job(), files.uid());
    List<CheckpointFolder> listed = CheckpointFolder.listedIn(state);
    List<CheckpointFolder> kept = new ArrayList<>(wanted ? List.of(own) : List.of());
    for (CheckpointFolder earlier : listed) {
      if (kept.contains(earlier)) {
        continue;
      }
      int items = earlier.items().size();
      String fate;
      if (earlier.path().endsWith(own.path().getFileName())) {
        kept.add(earlier);
        fate = "are in %s, which this run does not use.".formatted(earlier.path());
      } else {
        earlier.remove();
        fate = "were discarded, because they belong to an earlier list or Job of this name.";
      }
      if (items > 0) {
        notices.accept("the checkpoints of %s %s".formatted(Texts.count(items, "item"), fate));
      }
    }
    CheckpointFolder.list(state, kept);
    return wanted && listed.contains(own);
  }
}
