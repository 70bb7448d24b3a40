package io.gleaner.worker.handler.output;

import io.gleaner.disk.BulkFile;
import io.gleaner.item.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the bytes that one attempt produces: in memory while they are few, and otherwise in a
 * file. Writing never throws. The buffer instead becomes {@linkplain #isBroken broken} and discards
 * all further bytes. Not thread-safe.
 */
public final class OutputBuffer extends OutputStream {
  private static final byte[] EMPTY = {};

  /**
   * The most bytes in one read of the file. The JDK keeps a buffer of that size for each thread.
   */
  private static final int MAX_READ_BYTES = 64 << 10;

  private final long index;
  private final long token;
  final BooleanSupplier stopped;
  private final Outputs outputs;
  private final String part;
  private final long limit;
  private final int memoryLimit;
  private byte[] memory = EMPTY;
  private long budgeted;
  private @Nullable BulkFile file;
  private long size;
  private boolean tooLarge;
  private @Nullable IOException failure;
  private boolean kept;

  OutputBuffer(
      Outputs outputs,
      long index,
      long token,
      String part,
      long limit,
      int memoryLimit,
      BooleanSupplier stopped) {
    this.outputs = outputs;
    this.index = index;
    this.token = token;
    this.part = part;
    this.limit = limit;
    this.memoryLimit = memoryLimit;
    this.stopped = stopped;
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) {
    tooLarge |= count > limit - size;
    if (count == 0 || isBroken()) {
      return;
    }
    try {
      if (file == null && makeRoom(size + count)) {
        System.arraycopy(bytes, from, memory, (int) size, count);
      } else {
        file().write(size, bytes, from, count);
      }
      size += count;
    } catch (IOException e) {
      failure = e;
    }
  }

  /** Grows the memory to hold this many bytes, or returns false if they belong in a file. */
  private boolean makeRoom(long wanted) {
    if (wanted <= memory.length) {
      return true;
    }
    if (wanted > memoryLimit) {
      return false;
    }
    int length = (int) Math.min(memoryLimit, Math.max(wanted, 2L * memory.length));
    if (length > ResultMemory.FREE_BYTES) {
      if (!outputs.memory.tryBuffer(length - budgeted)) {
        return false;
      }
      budgeted = length;
    }
    memory = Arrays.copyOf(memory, length);
    return true;
  }

  /** Returns the file that holds all bytes so far, and creates it if they are still in memory. */
  BulkFile file() throws IOException {
    if (file == null) {
      file = outputs.createFile(name(), stopped);
      file.write(0, memory, 0, (int) size);
      releaseMemory();
    }
    return file;
  }

  String name() {
    return Outputs.streamName(index, token, part);
  }

  /** Returns how long writes have waited for disk space since the previous call. */
  public Duration takeTimeWaited() {
    return file == null ? Duration.ZERO : file.takeTimeWaited();
  }

  /** Returns the number of bytes that were kept. */
  public long size() {
    return size;
  }

  /** Returns true if bytes were discarded, because of the size limit or a failed write. */
  public boolean isBroken() {
    return tooLarge || failure != null;
  }

  /** Returns true if more bytes were written than the limit allows. */
  public boolean isTooLarge() {
    return tooLarge;
  }

  /** Throws the error of a write that has failed, if there is one. */
  public void requireWritten() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  /** Returns a stream of the bytes from an offset on. It need not be closed, and must not be. */
  public InputStream readFrom(long offset) throws IOException {
    return file == null
        ? new ByteArrayInputStream(memory, (int) offset, (int) (size - offset))
        : Channels.newInputStream(file.channel().position(offset));
  }

  /** Returns all bytes, which must be few enough for a result. */
  Bytes bytes() throws IOException {
    if (file == null) {
      return Bytes.wrap(size == memory.length ? memory : Arrays.copyOf(memory, (int) size));
    }
    return read(readFrom(0), (int) size);
  }

  static Bytes read(InputStream in, int count) throws IOException {
    byte[] all = new byte[count];
    for (int at = 0; at < count; at += MAX_READ_BYTES) {
      int wanted = Math.min(MAX_READ_BYTES, count - at);
      if (in.readNBytes(all, at, wanted) < wanted) {
        throw new IOException("the file became shorter while it was read");
      }
    }
    return Bytes.wrap(all);
  }

  /** Leaves the file to the coordinator, so that closing does not delete it. */
  void keep() {
    kept = true;
  }

  private void releaseMemory() {
    memory = EMPTY;
    if (budgeted > 0) {
      outputs.memory.release(budgeted);
      budgeted = 0;
    }
  }

  /** Frees the memory, and deletes the file unless it has become the attempt's result. */
  @Override
  public void close() {
    releaseMemory();
    try (BulkFile closing = file) {
      if (closing != null && !kept) {
        outputs.deleteFile(name());
      }
    } catch (IOException e) {
      // The coordinator removes the files of attempts that can no longer be committed.
    }
  }
}
