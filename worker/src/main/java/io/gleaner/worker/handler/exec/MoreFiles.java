package io.gleaner.worker.handler.exec;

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
 * The files in which commands say what items they have found, one for each attempt. Most write
 * none: what that costs is a name, and one look whether the file is there.
 *
 * @param folder the worker's own, which its guard removes where the worker cannot
 */
record MoreFiles(File folder) implements AutoCloseable {
  /** Enough to see that it is too much. */
  private static final int MOST_READ =
      ThreadedHandler.MOST_FOUND_BYTES + ThreadedHandler.MOST_FOUND + 1;

  /**
   * The name of an attempt's file, which is not there. Its folder is, again if the system has
   * cleaned up: a command whose redirection fails may go on as if nothing was wrong.
   */
  String name(Assignment assignment) {
    if (!folder.isDirectory()) {
      try {
        Files.createDirectory(
            folder.toPath(),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      } catch (IOException e) {
        // Another slot was faster; or the command that needs it says so, with its name.
      }
    }
    return folder + "/" + assignment.index() + "-" + assignment.token();
  }

  /** What a command has written, if it is wanted; it is gone after that. */
  static List<Bytes> take(String name, boolean wanted) throws IOException {
    File file = new File(name);
    if (!file.isFile()) {
      return List.of();
    }
    try (InputStream in = new FileInputStream(file)) {
      return wanted ? items(in.readNBytes(MOST_READ)) : List.of();
    } finally {
      Files.deleteIfExists(file.toPath());
    }
  }

  /** Lines; or, where there is a NUL byte, what these end, as {@code find -print0} has it. */
  static List<Bytes> items(byte[] content) {
    String text = Bytes.wrap(content).latin1();
    String[] parts = text.split(text.indexOf(0) >= 0 ? "\0" : "\n", ThreadedHandler.MOST_FOUND + 2);
    // Nothing comes after the last end.
    int count = parts.length - (parts[parts.length - 1].isEmpty() ? 1 : 0);
    return Stream.of(parts).limit(count).map(Bytes::latin1).toList();
  }

  @Override
  public void close() {
    File[] left = folder.listFiles();
    for (File file : left == null ? new File[0] : left) {
      file.delete();
    }
    folder.delete();
  }
}
