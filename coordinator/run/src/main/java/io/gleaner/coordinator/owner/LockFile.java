package io.gleaner.coordinator.owner;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A held file lock, which the operating system releases if the process dies. Some network file
 * systems show it only to the processes of the same node.
 */
record LockFile(Path realPath, FileChannel channel) implements AutoCloseable {
  /**
   * The files that this process has locked. Opening and closing one a second time would release its
   * lock.
   */
  private static final Set<Path> HELD = new HashSet<>();

  /** Creates the file if necessary and locks it. Returns empty if it is locked already. */
  static synchronized Optional<LockFile> tryLock(Path file) throws IOException {
    Path realPath = inRealFolder(file);
    if (HELD.contains(realPath)) {
      return Optional.empty();
    }
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() == null) {
        return Optional.empty();
      }
      HELD.add(realPath);
      return Optional.of(new LockFile(realPath, channel));
    } finally {
      if (!HELD.contains(realPath)) {
        channel.close();
      }
    }
  }

  /** Returns whether the file is locked. The test makes {@link #tryLock} fail for a moment. */
  static synchronized boolean isHeld(Path file) throws IOException {
    try {
      if (HELD.contains(inRealFolder(file))) {
        return true;
      }
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        return channel.tryLock(0, Long.MAX_VALUE, /* shared= */ true) == null;
      }
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Returns the file's device and inode, or an empty string if it does not exist. */
  static String identity(Path file) throws IOException {
    try {
      return String.valueOf(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    } catch (NoSuchFileException e) {
      return "";
    }
  }

  private static Path inRealFolder(Path file) throws IOException {
    return file.resolveSibling(".").toRealPath().resolve(file.getFileName());
  }

  @Override
  public void close() {
    synchronized (LockFile.class) {
      try (channel) {
        HELD.remove(realPath);
      } catch (IOException e) {
        // The channel is closed despite the error, and that releases the lock.
      }
    }
  }
}
