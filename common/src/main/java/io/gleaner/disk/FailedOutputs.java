package io.gleaner.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the first and the last failed attempt at an item wrote at or beside its output. For the
 * target {@code FOLDER/NAME}, they are {@code first} and {@code last} in {@code
 * FOLDER/.gleaner-failed.JOB/NAME}. The path has no index, so it stays the same in later versions
 * of the list.
 */
public record FailedOutputs(Path path) {
  private static final Logger LOG = LoggerFactory.getLogger(FailedOutputs.class);
  private static final String PREFIX = ".gleaner-failed.";
  private static final int MAX_TRIES = 3;

  /** Returns the place for the item that writes {@code target}. It need not exist. */
  public static FailedOutputs of(Path target, String job) {
    return new FailedOutputs(target.resolveSibling(PREFIX + job).resolve(target.getFileName()));
  }

  /** Moves the files of a failed attempt here, if it has written any. */
  public void keep(PrivateFile attempt) {
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      try {
        if (Files.exists(attempt.path(), LinkOption.NOFOLLOW_LINKS)
            || !attempt.others().isEmpty()) {
          Path first = Files.createDirectories(path).resolve("first");
          Path last = path.resolve("last");
          PrivateFile.remove(last);
          Files.move(
              attempt.attemptFolder(),
              Files.exists(first) ? last : first,
              StandardCopyOption.ATOMIC_MOVE);
        }
        return;
      } catch (IOException e) {
        // Another attempt may have taken the name, or the collector may have removed an empty
        // parent.
        LOG.debug("Cannot move {} to {}", attempt.attemptFolder(), path, e);
      }
    }
  }

  /** Returns whether anything is kept. */
  public boolean exist() {
    return Files.exists(path);
  }

  /** Removes what is kept for this item. */
  public void remove() {
    if (exist()) {
      PrivateFile.remove(path);
      PrivateFile.delete(Objects.requireNonNull(path.getParent()));
    }
  }

  /** Removes from a folder what is kept for all items of a Job. */
  public static void removeAll(Path folder, String job) {
    PrivateFile.remove(folder.resolve(PREFIX + job));
  }
}
