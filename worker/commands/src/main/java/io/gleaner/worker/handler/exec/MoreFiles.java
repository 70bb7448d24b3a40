package io.gleaner.worker.handler.exec;

import io.gleaner.disk.OwnPath;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.ThreadedHandler;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * Manages the files (GLEANER_MORE) to which commands write the new items that they find, one file
 * per attempt. Most commands write none, so the file is not created in advance.
 *
 * @param folder the worker's temporary directory, which the guard process removes if the worker
 *     dies
 */
record MoreFiles(OwnPath folder) implements AutoCloseable {
  /**
   * Reading stops after this many bytes, which is enough to detect that the limits on found items
   * are exceeded.
   */
  private static final int MAX_READ_BYTES =
      ThreadedHandler.MAX_FOUND_BYTES + ThreadedHandler.MAX_FOUND_ITEMS + 1;

  /**
   * Returns the path of an attempt's file, without creating the file. The directory is created if
   * it is missing, for example after a cleanup of /tmp, because a command may ignore a failed
   * redirection and lose its items.
   */
  String name(Assignment assignment) {
    if (!folder.path().toFile().isDirectory()) {
      try {
        Files.createDirectory(
            folder.path(),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } catch (IOException e) {
        // Either another slot has just created the directory, or the command will report the path
        // when it fails to write there.
      }
    }
    return folder.path() + "/" + assignment.index() + "-" + assignment.token();
  }

  /** Returns the path of another file of an attempt, in the directory that {@link #name} makes. */
  OwnPath beside(Assignment assignment, String suffix) {
    return folder.child(assignment.index() + "-" + assignment.token() + suffix);
  }

  static boolean hasItems(String name) {
    return new File(name).length() > 0;
  }

  /**
   * Returns the items in an attempt's file and deletes the file. Returns an empty list if the file
   * does not exist or {@code wanted} is false.
   */
  List<Bytes> take(String name, boolean wanted) throws IOException {
    File file = new File(name);
    if (!file.isFile()) {
      return List.of();
    }
    try (InputStream in = new FileInputStream(file)) {
      return wanted ? items(in.readNBytes(MAX_READ_BYTES)) : List.of();
    } finally {
      folder.below(file.toPath()).deleteFile();
    }
  }

  /**
   * Splits the content into items: at NUL bytes if it contains any, as written by {@code find
   * -print0}, and otherwise at newlines.
   */
  static List<Bytes> items(byte[] content) {
    String text = Bytes.wrap(content).latin1();
    String[] parts =
        text.split(text.indexOf(0) >= 0 ? "\0" : "\n", ThreadedHandler.MAX_FOUND_ITEMS + 2);
    // A final separator does not start another item.
    int count = parts.length - (parts[parts.length - 1].isEmpty() ? 1 : 0);
    return Stream.of(parts).limit(count).map(Bytes::latin1).toList();
  }

  /** Leaves any subfolder with content, because the guard still needs that of the containers. */
  @Override
  public void close() {
    String[] left = folder.path().toFile().list();
    for (String name : left == null ? new String[0] : left) {
      try {
        folder.child(name).deleteFile();
      } catch (IOException e) {
        // The guard removes what stays.
      }
    }
    OwnPath.deleteIfEmptyFolder(folder.path());
  }
}
