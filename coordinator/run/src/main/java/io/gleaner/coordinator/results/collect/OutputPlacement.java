package io.gleaner.coordinator.results.collect;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Moves what one attempt has written into place. Every step is an atomic rename, and the output
 * itself goes last, so whoever sees it also finds the files beside it. No folder with content is
 * ever deleted. After an error or a crash, the placement can be repeated.
 */
final class OutputPlacement {
  private static final int PERMISSIONS = 0777;
  private static final int READ = 0444;
  private static final int EXECUTE = 0111;
  private static final int OWNER_WRITE = 0200;

  /** The paths that were replaced although they had been written while the Job ran. */
  final List<Path> overwritten = new ArrayList<>();

  /** The folders that were in the way, and their new names. */
  final Map<Path, Path> setAside = new LinkedHashMap<>();

  /** The folders whose entries have changed, and which the caller must sync. */
  final Set<Path> changed = new HashSet<>();

  /** The paths that were written besides the output. */
  final List<Path> beside = new ArrayList<>();

  private final PrivateFile temporary;
  private final boolean sent;
  private final LongSupplier jobOpenedAt;

  /**
   * Creates a placement without starting it.
   *
   * @param sent whether the files are this process's own copies of what a worker has sent
   */
  OutputPlacement(PrivateFile temporary, boolean sent, LongSupplier jobOpenedAt) {
    this.temporary = temporary;
    this.sent = sent;
    this.jobOpenedAt = jobOpenedAt;
  }

  /** Moves whatever is still in the attempt's folder. Throws if that folder does not exist. */
  OutputPlacement run() throws IOException {
    Path target = temporary.target();
    changed.add(target.getParent());
    for (Path other : temporary.others()) {
      merge(other, target.resolveSibling(other.getFileName()));
    }
    if (Files.exists(temporary.path(), NOFOLLOW_LINKS)) {
      replace(temporary.path(), target);
    }
    return this;
  }

  /** Adds to an existing folder instead of replacing it, because several items may write to it. */
  private void merge(Path from, Path to) throws IOException {
    if (!isFolder(from) || !isFolder(to)) {
      beside.add(to);
      replace(from, to);
      return;
    }
    changed.add(to);
    for (Path entry : entries(from)) {
      merge(entry, to.resolve(entry.getFileName()));
    }
  }

  private void replace(Path from, Path to) throws IOException {
    boolean folder = isFolder(from);
    if (Files.exists(to, NOFOLLOW_LINKS)) {
      boolean fillsEmptyFolder = folder && isFolder(to) && entries(to).isEmpty();
      if (!fillsEmptyFolder && wasWrittenDuringJob(from, to)) {
        overwritten.add(to);
      }
      keepPermissions(from, to);
      if (!fillsEmptyFolder && (isFolder(to) || (folder && Files.isDirectory(to)))) {
        moveAside(to);
      } else if (folder && !fillsEmptyFolder) {
        // A rename cannot replace a file with a folder.
        Files.delete(to);
      }
    }
    if (folder && !Files.isWritable(from)) {
      // A rename needs to write the entry ".." of a folder.
      Files.setAttribute(from, "unix:mode", number(from, "mode") | OWNER_WRITE);
    }
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Judges by the time of the last status change, which a command cannot set as it likes. */
  private boolean wasWrittenDuringJob(Path from, Path to) throws IOException {
    FileTime time = (FileTime) attribute(to, "ctime");
    return time.toMillis() >= jobOpenedAt.getAsLong()
        && !attribute(from, "ino").equals(attribute(to, "ino"));
  }

  /**
   * Gives a new file or folder the permissions and group of the one that it replaces. A new program
   * stays executable. A hard link is left alone, because it may be the command's input.
   */
  private void keepPermissions(Path from, Path to) throws IOException {
    boolean files =
        Files.isRegularFile(from, NOFOLLOW_LINKS)
            && Files.isRegularFile(to, NOFOLLOW_LINKS)
            && (sent || number(from, "nlink") == 1);
    if (!files && !(isFolder(from) && isFolder(to))) {
      return;
    }
    int old = number(to, "mode");
    int own = number(from, "mode");
    int mode = files ? (old & PERMISSIONS) | (own & EXECUTE & ((old & READ) >> 2)) : old;
    try {
      Files.setAttribute(from, "unix:mode", mode);
      Files.setAttribute(from, "unix:gid", number(to, "gid"));
    } catch (FileSystemException e) {
      // The file system has no permissions, or this user does not own the file or lacks the group.
    }
  }

  private void moveAside(Path folder) throws IOException {
    String name = RawPath.name(folder).latin1() + ".replaced";
    Path free = RawPath.of(Bytes.latin1(name));
    for (int number = 2; Files.exists(free, NOFOLLOW_LINKS); number++) {
      free = RawPath.of(Bytes.latin1(name + "-" + number));
    }
    Files.move(folder, free, StandardCopyOption.ATOMIC_MOVE);
    setAside.put(folder, free);
    beside.add(free);
  }

  private static boolean isFolder(Path path) {
    return Files.isDirectory(path, NOFOLLOW_LINKS);
  }

  private static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> inside = Files.list(folder)) {
      return inside.sorted().toList();
    }
  }

  private static int number(Path path, String name) throws IOException {
    return (Integer) attribute(path, name);
  }

  private static Object attribute(Path path, String name) throws IOException {
    return Files.getAttribute(path, "unix:" + name, NOFOLLOW_LINKS);
  }
}
