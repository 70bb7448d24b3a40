package io.gleaner.statefolder;

import io.gleaner.config.CheckpointFolder;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** The list in a state folder of the places where its Job has kept checkpoints. */
public final class CheckpointList {
  /** The file in the state folder that has the URI of one checkpoint folder on each line. */
  private static final String LIST = StateEntry.CHECKPOINT_FOLDERS.fileName();

  private CheckpointList() {}

  /** Returns the folders that a state folder lists. They need not exist. */
  public static List<CheckpointFolder> read(StateFolder state) {
    // These folders get deleted, so a damaged line must never be taken for one of their parents.
    return state
        .note(LIST)
        .orElse("")
        .lines()
        .filter(line ->
            line.matches("file:///\\p{Graph}*") && line.contains("/" + CheckpointFolder.PREFIX))
        .map(line -> Path.of(URI.create(line)))
        .filter(path -> String.valueOf(path.getFileName()).startsWith(CheckpointFolder.PREFIX))
        .map(CheckpointFolder::new)
        .toList();
  }

  /** Replaces the list of the folders that are removed together with a state folder. */
  public static void write(StateFolder state, List<CheckpointFolder> folders) {
    if (folders.isEmpty()) {
      state.delete(LIST);
    } else {
      state.write(
          LIST,
          String.join("\n", folders.stream().map(it -> it.path().toUri().toString()).toList()));
    }
  }
}
