package io.gleaner.disk;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A file that may grow to any size. Writing waits while the disk is nearly full, and leaves the
 * last free space to the ledger and the log of results, which may share the disk. Not thread-safe.
 */
public final class BulkFile implements Closeable {
  /** Enough for Redis to rewrite an append-only file that holds all waiting pieces of streams. */
  private static final long MAX_RESERVE_BYTES = 256L << 20;

  /** On a small disk, the reserve is the disk's size divided by this number. */
  private static final long RESERVE_DIVISOR = 16;

  private static final long BYTES_BETWEEN_CHECKS = 1 << 20;

  /** The most bytes in one write. The JDK keeps a buffer of that size for each thread. */
  private static final int MAX_WRITE_BYTES = 64 << 10;

  private final Path path;
  private final Path folder;
  private final FileChannel channel;
  private final @Nullable BooleanSupplier stopped;
  private long uncheckedBytes = BYTES_BETWEEN_CHECKS;
  private int tries;
  private long waitedNanos;

  /**
   * Opens a file, and creates it if necessary.
   *
   * @param stopped ends a wait for space with an {@link InterruptedIOException} when it returns
   *     true; null to wait as the whole process does
   */
  public BulkFile(Path path, @Nullable BooleanSupplier stopped) throws IOException {
    this.path = path;
    this.folder = Objects.requireNonNull(path.toAbsolutePath().getParent());
    this.stopped = stopped;
    this.channel =
        insist(() ->
            FileChannel.open(
                path,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE));
  }

  /** Returns the path with which the file was opened. */
  public Path path() {
    return path;
  }

  /** Returns the open file, for reading. */
  public FileChannel channel() {
    return channel;
  }

  /** Writes bytes at a position of the file. */
  public void write(long position, byte[] bytes, int from, int count) throws IOException {
    for (int done = 0; done < count; ) {
      ByteBuffer part =
          ByteBuffer.wrap(bytes, from + done, Math.min(MAX_WRITE_BYTES, count - done));
      long at = position + done;
      long began = System.nanoTime();
      tries = 0;
      done += insist(() -> write(part, at));
      waitedNanos += tries > 1 ? System.nanoTime() - began : 0;
    }
  }

  /** Returns how long writes have waited for space since the previous call. */
  public Duration takeTimeWaited() {
    Duration waited = Duration.ofNanos(waitedNanos);
    waitedNanos = 0;
    return waited;
  }

  private <T> T insist(DiskSpace.Write<T> write) throws IOException {
    return stopped == null
        ? DiskSpace.insist(path, write)
        : DiskSpace.insistUntil(stopped, path, write);
  }

  private int write(ByteBuffer part, long position) throws IOException {
    tries++;
    if (uncheckedBytes >= BYTES_BETWEEN_CHECKS) {
      requireReserve();
      uncheckedBytes = 0;
    }
    int written = channel.write(part, position);
    uncheckedBytes += written;
    return written;
  }

  private void requireReserve() throws FileSystemException {
    // A file system that reports no size gets no reserve.
    long reserve = Math.min(MAX_RESERVE_BYTES, folder.toFile().getTotalSpace() / RESERVE_DIVISOR);
    if (folder.toFile().getUsableSpace() < reserve) {
      String reason = "No space left on device, apart from a reserve of %d MiB";
      throw new FileSystemException(path.toString(), null, reason.formatted(reserve >> 20));
    }
  }

  /** Makes the file's bytes and its name durable. */
  public void sync() throws IOException {
    channel.force(false);
    syncFolder(folder);
  }

  /** Makes the names in a folder durable. */
  public static void syncFolder(Path folder) throws IOException {
    try (FileChannel entries = FileChannel.open(folder, StandardOpenOption.READ)) {
      entries.force(true);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
