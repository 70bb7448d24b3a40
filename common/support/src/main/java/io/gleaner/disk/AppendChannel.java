package io.gleaner.disk;

import io.gleaner.failure.GleanerException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * An exclusively locked file with buffered appends. Data is only sure to be in the file after
 * {@link #flush}, and to survive a power cut after {@link #sync}. If the disk is full, writes wait
 * for space. The class is not thread-safe, and interrupting a thread during a call closes the file.
 */
public final class AppendChannel implements Closeable {
  private final Path path;
  private final FileChannel channel;
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
  private long written;

  private long changes;

  /**
   * The number of changes that are durable. It starts at -1, because even data from earlier runs
   * may not have been synced.
   */
  private long synced = -1;

  /**
   * Opens or creates the file. Throws if it is not a regular file, or if another run has locked it.
   */
  public AppendChannel(Path path) {
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      String kind = Files.isDirectory(path) ? "it is a folder" : "it is a pipe or a device";
      throw GleanerException.configuration(
          "Cannot append to " + path + ": " + kind + ". Name a regular file.");
    }
    this.path = path;
    try {
      channel = DiskSpace.open(path);
      try {
        lock(path, channel);
        written = channel.size();
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
    } catch (IOException e) {
      throw FileErrors.opening(path, e);
    }
  }

  private static void lock(Path path, FileChannel channel) throws IOException {
    try {
      if (channel.tryLock() != null) {
        return;
      }
    } catch (OverlappingFileLockException e) {
      // This process holds the lock already, which is the same error as another process holding it.
    }
    // The error is transient, because a second coordinator may be taking over while the first is
    // still exiting.
    throw GleanerException.unreachable(
        path + " is in use by another run. Wait for it to end, or name another file.", null);
  }

  public Path path() {
    return path;
  }

  /** Returns the underlying channel, for reading data that has been flushed. */
  public FileChannel channel() {
    return channel;
  }

  /** Returns a reader of the flushed lines, starting at a byte offset. */
  public LineReader lines(long from) {
    return new LineReader(path, channel, from);
  }

  /** Returns the length of the file in bytes, including data that is still in the buffer. */
  public long length() {
    return written + buffer.position();
  }

  /** Appends all parts. If it throws, nothing was appended and the file can still be used. */
  public void append(byte[]... parts) {
    long before = length();
    for (byte[] part : parts) {
      put(part, part.length, before);
    }
  }

  /** Appends the first {@code size} bytes of an array. If it throws, nothing was appended. */
  public void append(byte[] bytes, int size) {
    put(bytes, size, length());
  }

  private void put(byte[] bytes, int size, long rollbackLength) {
    changes++;
    try {
      for (int at = 0; at < size; ) {
        if (!buffer.hasRemaining()) {
          flush();
        }
        int piece = Math.min(size - at, buffer.remaining());
        buffer.put(bytes, at, piece);
        at += piece;
      }
    } catch (RuntimeException e) {
      truncate(rollbackLength);
      throw e;
    }
  }

  /**
   * Writes the buffer to the operating system, so that the data survives a kill of this process.
   */
  public void flush() {
    buffer.flip();
    try {
      while (buffer.hasRemaining()) {
        written += DiskSpace.insist(path, () -> channel.write(buffer, written));
      }
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    } finally {
      // After a failure, the buffer keeps exactly the unwritten bytes, so that nothing is written
      // twice.
      buffer.compact();
    }
  }

  /** Overwrites bytes that were appended earlier, starting at byte offset {@code at}. */
  public void overwrite(long at, byte[] bytes) {
    flush();
    changes++;
    try {
      ByteBuffer rest = ByteBuffer.wrap(bytes);
      while (rest.hasRemaining()) {
        channel.write(rest, at + rest.position());
      }
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
  }

  /** Flushes the buffer and forces the data to disk, so that it survives a power cut. */
  public void sync() {
    beginSync().run();
  }

  /**
   * Flushes the buffer, and returns a task that forces the data to disk. One other thread may run
   * that task while more data is appended.
   */
  public Runnable beginSync() {
    flush();
    long seen = changes;
    return () -> {
      if (synced < seen) {
        try {
          channel.force(false);
        } catch (IOException e) {
          throw FileErrors.writing(path, e);
        }
        if (synced < 0) {
          syncFolder(Objects.requireNonNull(path.toAbsolutePath().getParent()));
        }
        synced = seen;
      }
    };
  }

  /**
   * Forces a folder's entries to disk. Without this, a power cut can lose a new file even though
   * its content was synced.
   */
  public static void syncFolder(Path folder) {
    try {
      BulkFile.syncFolder(folder);
    } catch (IOException e) {
      throw FileErrors.writing(folder, e);
    }
  }

  /** Removes everything after the first {@code length} bytes, from both the file and the buffer. */
  public void truncate(long length) {
    if (length >= written) {
      buffer.position((int) (length - written));
      return;
    }
    buffer.clear();
    changes++;
    try {
      channel.truncate(length);
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
    written = length;
  }

  @Override
  public void close() {
    try (channel) {
      flush();
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
  }
}
