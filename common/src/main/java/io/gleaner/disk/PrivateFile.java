package io.gleaner.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The temporary file to which one attempt writes an item's output file until the attempt is known
 * to count. For the target {@code FOLDER/NAME}, its path is {@code
 * FOLDER/.gleaner.JOB.INDEX/TOKEN/NAME}. It keeps the target's name because many programs choose
 * their output format by the extension, and it is on the same file system so that an atomic rename
 * can move it into place. It may also be a folder or a link, and have other files beside it.
 */
public record PrivateFile(Path path) {
  private static final String PREFIX = ".gleaner.";
  private static final int MAX_TRIES = 100;

  /**
   * Returns the temporary file for {@code target} that belongs to the attempt with the given item
   * index and fencing token.
   */
  public static PrivateFile of(Path target, String job, long index, long token) {
    Path itemFolder = target.resolveSibling(PREFIX + job + "." + index);
    return new PrivateFile(itemFolder.resolve(Long.toString(token)).resolve(target.getFileName()));
  }

  /**
   * Returns the temporary file at {@code path}, or empty if the path does not have the form of a
   * temporary file of this Job and item.
   */
  public static Optional<PrivateFile> at(Path path, String job, long index) {
    boolean ours =
        path.getNameCount() > 3
            && path.getName(path.getNameCount() - 3).toString().equals(PREFIX + job + "." + index);
    return ours ? Optional.of(new PrivateFile(path)) : Optional.empty();
  }

  /** Returns the final path to which this temporary file is moved. */
  public Path target() {
    return itemFolder().resolveSibling(path.getFileName());
  }

  /** Creates the parent folders of this temporary file. */
  public void makeFolders() throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        Path unused = Files.createDirectories(attemptFolder());
        return;
      } catch (NoSuchFileException e) {
        // Another attempt at the same item has just ended and removed the empty parent folder, so
        // try again.
        if (tries == MAX_TRIES) {
          throw e;
        }
      }
    }
  }

  /** Returns the files and folders that the attempt has written beside this one. */
  public List<Path> others() throws IOException {
    try (Stream<Path> inside = Files.list(attemptFolder())) {
      // NFS keeps a deleted file under such a name for as long as it is open.
      return inside
          .filter(
              each -> !each.equals(path) && !String.valueOf(each.getFileName()).startsWith(".nfs"))
          .sorted()
          .toList();
    }
  }

  /** Makes everything that the attempt has written durable. Links are not followed. */
  public void sync() throws IOException {
    try (Stream<Path> all = Files.walk(attemptFolder())) {
      for (Path each : all.skip(1).toList()) {
        if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
          BulkFile.syncFolder(each);
        } else if (Files.isRegularFile(each, LinkOption.NOFOLLOW_LINKS)) {
          try (FileChannel file = FileChannel.open(each, StandardOpenOption.READ)) {
            file.force(true);
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Removes this attempt's temporary folder. The item's folder is removed too, unless another
   * attempt still uses it.
   */
  public void remove() {
    remove(attemptFolder());
    delete(itemFolder());
  }

  /** Removes the temporary files of all attempts at this item. */
  public void removeAll() {
    remove(itemFolder());
  }

  /** Removes from a folder the temporary files of all items of a Job. */
  public static void removeAll(Path folder, String job) {
    String prefix = PREFIX + job + ".";
    try (DirectoryStream<Path> items =
        Files.newDirectoryStream(
            folder, entry -> String.valueOf(entry.getFileName()).startsWith(prefix))) {
      items.forEach(PrivateFile::remove);
    } catch (IOException e) {
      // The folder cannot be listed, normally because it has been removed with everything in it.
    }
  }

  /** Returns the folder that holds this file, and remains after the file has been moved. */
  public Path attemptFolder() {
    return Objects.requireNonNull(path.getParent());
  }

  private Path itemFolder() {
    return Objects.requireNonNull(attemptFolder().getParent());
  }

  /**
   * Deletes a file tree and ignores errors. An attempt that is still writing there has been
   * superseded, and cleans up when it ends.
   */
  static void remove(Path tree) {
    if (Files.isDirectory(tree, LinkOption.NOFOLLOW_LINKS)) {
      try (DirectoryStream<Path> inside = Files.newDirectoryStream(tree)) {
        inside.forEach(PrivateFile::remove);
      } catch (IOException e) {
        // Another process has removed the folder in the meantime.
      }
    }
    delete(tree);
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      // The folder is not empty, or permission is denied. A leftover hidden folder does no harm.
    }
  }
}
