package io.gleaner.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file or folder that Gleaner can prove to be its own, and so may delete. Each factory demands
 * one kind of proof; a pattern of names is none.
 */
public final class OwnPath {
  private final Path path;

  private OwnPath(Path path) {
    this.path = path;
  }

  /** Creates a new folder in {@code parent} that only this user can enter. */
  public static OwnPath createTempFolder(Path parent, String prefix) throws IOException {
    return new OwnPath(Files.createTempDirectory(parent, prefix));
  }

  /** Returns the path if its name has this uid, which no other Job has. */
  public static Optional<OwnPath> ifNamedAfter(Path path, String uid) {
    return proven(path, !uid.isEmpty() && String.valueOf(path.getFileName()).contains(uid));
  }

  /** Returns a folder if it has a marker of this name. A link to a folder does not count. */
  public static Optional<OwnPath> ifMarked(Path folder, String marker) {
    return proven(
        folder,
        Files.isDirectory(folder, NOFOLLOW_LINKS)
            && Files.isRegularFile(folder.resolve(marker), NOFOLLOW_LINKS));
  }

  /**
   * Returns the path if it still has the {@link TreeVersion} that Gleaner recorded when it put it
   * there.
   */
  public static Optional<OwnPath> ifUnchanged(Path path, long recordedVersion) {
    return proven(
        path, recordedVersion != TreeVersion.NONE && TreeVersion.of(path) == recordedVersion);
  }

  /** Returns a path that a record of Gleaner's names as one that Gleaner has created. */
  static OwnPath recorded(Path path) {
    return new OwnPath(path);
  }

  private static Optional<OwnPath> proven(Path path, boolean proof) {
    return proof ? Optional.of(new OwnPath(path)) : Optional.empty();
  }

  /** Removes a folder only if it is empty, which can cost nobody a file. */
  public static void deleteIfEmptyFolder(Path folder) {
    if (Files.isDirectory(folder, NOFOLLOW_LINKS)) {
      deleteEntry(folder);
    }
  }

  public Path path() {
    return path;
  }

  /** Returns an entry of this folder. */
  public OwnPath child(String name) {
    return new OwnPath(path.resolve(name));
  }

  /** Deletes this path with all below it, as far as that is possible. Links are not followed. */
  public void deleteQuietly() {
    deleteTree(path);
  }

  private static void deleteTree(Path tree) {
    if (Files.isDirectory(tree, NOFOLLOW_LINKS)) {
      try {
        TreeVersion.entries(tree).forEach(OwnPath::deleteTree);
      } catch (IOException e) {
        // Another process has removed the folder in the meantime.
      }
    }
    deleteEntry(tree);
  }

  private static void deleteEntry(Path entry) {
    try {
      Files.deleteIfExists(entry);
    } catch (IOException e) {
      // The folder is not empty, or permission is denied. A leftover does no harm.
    }
  }
}
