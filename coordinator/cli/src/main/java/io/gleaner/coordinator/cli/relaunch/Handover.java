package io.gleaner.coordinator.cli.relaunch;

import io.gleaner.disk.FileErrors;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A private folder with the input and the log of a detached run that is not under way yet. The run
 * then moves them to the Job's own folder and removes this one, which tells the command that
 * started it to return. A run that fails to start thus leaves the files of the Job alone.
 */
public record Handover(StateFolder folder) {
  /** The file that holds a detached run's standard error. */
  public static final String LOG = StateEntry.DETACHED_LOG.fileName();

  /** The file that holds a copy of the pipe from which a detached run got its items. */
  static final String INPUT = StateEntry.DETACHED_INPUT.fileName();

  /** Returns the handover with this id, whose folder need not exist. */
  static Handover of(UUID id, JobName job, Map<String, String> env) {
    Path path = StateFolder.root(env).resolve("starting").resolve(id.toString());
    return new Handover(new StateFolder(job, path));
  }

  Path log() {
    return folder.file(LOG);
  }

  Path input() {
    return folder.file(INPUT);
  }

  boolean isComplete() {
    return !folder.exists();
  }

  /** Moves the files, which stay open, to the Job's folder, and removes this folder. */
  void complete(StateFolder job) {
    for (String name : List.of(INPUT, LOG)) {
      try {
        if (Files.exists(folder.file(name))) {
          folder.own().child(name).moveTo(job.own().child(name));
        }
      } catch (IOException e) {
        throw FileErrors.writing(job.file(name), e);
      }
    }
    folder.remove();
  }
}
