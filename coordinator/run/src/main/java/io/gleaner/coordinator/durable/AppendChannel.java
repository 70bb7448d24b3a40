package io.gleaner.coordinator.durable;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * A locked file with a buffered end. Nothing is in the file before {@link #flush}, nothing survives
 * a power cut before {@link #sync}. A full disk is waited for. Not thread-safe. Interrupting a
 * thread inside closes the file.
 */
public final class AppendChannel implements Closeable {
  private final Path path;
  private final FileChannel channel;
  private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
  private long written;

  private long changes;

  /** How many of the changes are durable; at first not even what earlier runs have written. */
  private long synced = -1;

  /** Opens or creates the file; refuses one that is not regular, or that another process uses. */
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
      // Held by this very process: as wrong as by another.
    }
    // Of a second coordinator that takes over while the first has not ended yet, too.
    throw GleanerException.unreachable(
        path + " is in use by another run. Wait for it to end, or name another file.", null);
  }

  /** The file. */
  public Path path() {
    return path;
  }

  /** For reading what was flushed. */
  public FileChannel channel() {
    return channel;
  }

  /** For reading its lines, as far as they were flushed. */
  public LineReader lines(long from) {
    return new LineReader(path, channel, from);
  }

  /** The length of the file in bytes once everything appended so far is flushed. */
  public long length() {
    return written + buffer.position();
  }

  /** Appends all of it or, where it throws, nothing: then others may follow. */
  public void append(byte[]... parts) {
    long before = length();
    for (byte[] part : parts) {
      put(part, part.length, before);
    }
  }

  /** The same with the first {@code size} bytes of an array. */
  public void append(byte[] bytes, int size) {
    put(bytes, size, length());
  }

  private void put(byte[] bytes, int size, long undoneTo) {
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
      truncate(undoneTo);
      throw e;
    }
  }

  /** Hands everything over to the operating system: it survives a kill of this process. */
  public void flush() {
    buffer.flip();
    try {
      while (buffer.hasRemaining()) {
        written += DiskSpace.insist(path, () -> channel.write(buffer, written));
      }
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    } finally {
      // After a failure exactly what is not in the file stays: nothing may be written twice.
      buffer.compact();
    }
  }

  /** Writes over what is there already, or in the buffer. */
  public void overwrite(long at, byte[] bytes) {
    flush();
    changes++;
    try {
      ByteBuffer rest = ByteBuffer.wrap(bytes);
      while (rest.hasRemaining()) {
        int unused = channel.write(rest, at + rest.position());
      }
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
  }

  /** Hands everything over to the disk: it survives a power cut. */
  public void sync() {
    beginSync().run();
  }

  /** The same, but the wait is returned: one other thread may do it, while more is appended. */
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

  /** Makes the names in it durable too: a new file can be gone although its content was synced. */
  public static void syncFolder(Path folder) {
    try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    } catch (IOException e) {
      throw FileErrors.writing(folder, e);
    }
  }

  /** Cuts off what was appended behind {@code length} bytes, in the file or in the buffer. */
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
