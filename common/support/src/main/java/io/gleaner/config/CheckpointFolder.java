package io.gleaner.config;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.OwnFolder;
import io.gleaner.disk.OwnPath;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder that holds the checkpoints of one Job. Its name contains the uid of the Job's first
 * version, so an unrelated Job of the same name never finds them. It is outside the state folder,
 * which therefore keeps a list of the places that the Job has used.
 *
 * <p>A checkpoint is {@code INDEX/NAME} in the first version of the list, and {@code
 * list-UID/INDEX/NAME} in later ones. Its name says what it was made from. Release 0.2.0
 * (2026-12-29) gave names without a dot, which identify neither the item nor the working folder.
 */
public record CheckpointFolder(Path path) implements OwnFolder {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointFolder.class);

  /** How the name of each such folder begins. */
  public static final String PREFIX = ".gleaner-checkpoints-";

  private static final String LATER_LIST = "list-";

  /** Returns a Job's folder inside {@code parent}, without creating it. */
  public static CheckpointFolder of(Path parent, JobName job, String uid) {
    String name = PREFIX + job + "-" + safe(uid);
    return new CheckpointFolder(parent.toAbsolutePath().resolve(name));
  }

  private static String safe(String uid) {
    return uid.replaceAll("[^A-Za-z0-9-]", "_");
  }

  /** Returns the part of a Job's folder that belongs to one version of its list. */
  public CheckpointFolder ofList(String uid) {
    return path.toString().endsWith("-" + safe(uid))
        ? this
        : new CheckpointFolder(path.resolve(LATER_LIST + safe(uid)));
  }

  /**
   * Returns the parts of a Job's folder for all versions of its list. The first version is last.
   */
  public List<CheckpointFolder> lists() {
    return Stream.concat(
            names(path).filter(name -> name.startsWith(LATER_LIST)).map(path::resolve),
            Stream.of(path))
        .map(CheckpointFolder::new)
        .toList();
  }

  /** Returns an item's checkpoints. It has several if its command or its inputs have changed. */
  public List<Path> checkpoints(long index) {
    return names(item(index)).map(item(index)::resolve).filter(Files::isDirectory).toList();
  }

  /** Returns those checkpoints of an item that release 0.2.0 (2026-12-29) has named. */
  public List<Path> unidentified(long index) {
    return checkpoints(index).stream()
        .filter(it -> !String.valueOf(it.getFileName()).contains("."))
        .toList();
  }

  /** Returns the file that holds the item to which {@link #unidentified} checkpoints belong. */
  public Path label(long index) {
    return item(index).resolve("item");
  }

  private static Stream<String> names(Path folder) {
    String[] names = folder.toFile().list();
    return names == null ? Stream.empty() : Stream.of(names);
  }

  /** Returns the subfolder of the item with this index. */
  public Path item(long index) {
    return path.resolve(Long.toString(index));
  }

  /** Returns the indexes of the items that have a subfolder, or none if this one is unreadable. */
  public List<Long> items() {
    return names(path).filter(name -> name.matches("[0-9]{1,10}")).map(Long::valueOf).toList();
  }

  /** Removes an item's subfolder, and only warns if that fails. */
  public void remove(long index) {
    removeOrWarn(own().below(item(index)));
  }

  /** Removes this folder with all checkpoints, and only warns if that fails. */
  public void remove() {
    removeOrWarn(own());
  }

  private static void removeOrWarn(OwnPath folder) {
    try {
      folder.delete();
    } catch (IOException e) {
      // On NFS, it is an error if another worker has just removed the same folder.
      if (Files.exists(folder.path())) {
        LOG.warn(
            "{} is no longer needed, but cannot be removed: {}",
            folder.path(),
            DiskSpace.reason(e));
      }
    }
  }
}
