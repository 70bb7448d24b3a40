package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;

/**
 * A fixed-size table of pipes to other processes, addressed by index. It waits with poll(2) until a
 * pipe is ready, and then reads or writes without blocking. An instance owns native buffers and is
 * worth reusing. Only one thread at a time may use it.
 */
public final class Pipes {
  /** The value that means "no descriptor". An entry with this value is not polled. */
  public static final int NONE = -1;

  private static final int POLLIN = 1;
  private static final int POLLOUT = 4;
  // struct pollfd: int fd, short events, short revents
  private static final int ENTRY = 8;
  private static final int EVENTS = 4;
  private static final int RESULTS = 6;
  private static final int BUFFER = 64 * 1024;
  static final int O_CLOEXEC = 0x80000;
  private static final int FIRST_AFTER_STANDARD = 3;

  private final int[] fds;
  private final Memory entries;
  private final Memory buffer = new Memory(BUFFER);
  private final byte[] bytes = new byte[BUFFER];

  /** Creates a table with this many empty entries. */
  public Pipes(int size) {
    fds = new int[size];
    entries = new Memory((long) size * ENTRY);
    for (int index = 0; index < size; index++) {
      toRead(index, NONE);
    }
  }

  /**
   * Creates a pipe and stores its read end at {@code index}. Returns the write end, which the
   * caller must close.
   */
  public int openToRead(int index) throws SpawnException {
    int[] ends = newPipe();
    toRead(index, ends[0]);
    return ends[1];
  }

  /**
   * Creates a pipe and stores its write end at {@code index}. Returns the read end, which the
   * caller must close.
   */
  public int openToWrite(int index) throws SpawnException {
    int[] ends = newPipe();
    set(index, ends[1], POLLOUT);
    return ends[0];
  }

  /**
   * Stores an existing descriptor at {@code index}, to be polled for input or end of file. The
   * previous descriptor is not closed.
   */
  public void toRead(int index, int fd) {
    set(index, fd, POLLIN);
  }

  /** Moves the write end at {@code index} to index 0 of a new table, for another thread. */
  public Pipes moveWriteEnd(int index) {
    Pipes other = new Pipes(1);
    other.set(0, fds[index], POLLOUT);
    toRead(index, NONE);
    return other;
  }

  /**
   * Enables or disables polling of the descriptor at {@code index}. Polling is enabled initially.
   */
  public void watch(int index, boolean enabled) {
    entries.setInt((long) index * ENTRY, enabled ? fds[index] : NONE);
  }

  /**
   * Waits until a descriptor is ready or the timeout expires. A negative timeout waits
   * indefinitely.
   */
  public void await(int timeoutMillis) {
    if (Libc.poll(entries, fds.length, timeoutMillis) < 0) {
      // A signal interrupted poll, which then sets no results. Mark every entry as not ready.
      for (int index = 0; index < fds.length; index++) {
        entries.setShort((long) index * ENTRY + RESULTS, (short) 0);
      }
    }
  }

  /**
   * Returns true if the last {@link #await} found the descriptor at {@code index} ready, closed by
   * its peer, or in error.
   */
  public boolean ready(int index) {
    return entries.getShort((long) index * ENTRY + RESULTS) != 0;
  }

  /**
   * Reads once into {@link #bytes} if the descriptor is ready, and returns the number of bytes
   * read. Closes the descriptor at end of file or on an error.
   */
  public int read(int index) {
    if (!ready(index)) {
      return 0;
    }
    int count;
    do {
      count = (int) Libc.read(fds[index], buffer, BUFFER);
    } while (count < 0 && Native.getLastError() == Libc.EINTR);
    if (count <= 0) {
      close(index);
      return 0;
    }
    buffer.read(0, bytes, 0, count);
    return count;
  }

  /** Returns the buffer that the last {@link #read} filled, starting at offset 0. */
  public byte[] bytes() {
    return bytes;
  }

  /**
   * Writes as much of {@code source}, starting at {@code from}, as is possible without blocking,
   * and returns the offset of the first unwritten byte. Closes the descriptor if the pipe has no
   * reader.
   */
  public int write(int index, byte[] source, int from) {
    if (from == source.length || !ready(index)) {
      return from;
    }
    int length = Math.min(source.length - from, Libc.PIPE_BUF);
    buffer.write(0, source, from, length);
    int count = (int) Libc.write(fds[index], buffer, length);
    if (count < 0 && Native.getLastError() != Libc.EINTR) {
      close(index);
    }
    return from + Math.max(count, 0);
  }

  /** Returns the descriptor at {@code index}, or {@link #NONE} if there is none. */
  public int descriptor(int index) {
    return fds[index];
  }

  /** Closes the descriptor at {@code index}, if there is one. */
  public void close(int index) {
    if (fds[index] != NONE) {
      closeDescriptor(fds[index]);
      toRead(index, NONE);
    }
  }

  /** Closes a descriptor, or does nothing if it is {@link #NONE}. */
  public static void closeDescriptor(int fd) {
    if (fd != NONE) {
      Libc.close(fd);
    }
  }

  /**
   * Creates a pipe and returns its read end and write end. Children that other threads start do not
   * inherit them.
   */
  static int[] newPipe() throws SpawnException {
    while (true) {
      try (Memory pair = new Memory(2 * Integer.BYTES)) {
        int failed = Libc.MACOS ? Libc.pipe(pair) : Libc.Linux.pipe2(pair, O_CLOEXEC);
        if (failed != 0) {
          throw new SpawnException(Native.getLastError());
        }
        int[] ends = pair.getIntArray(0, 2);
        // If this process was started with a standard descriptor closed, the pipe may get that
        // number, which means something else in a child. Leave such a pipe open to fill the gap,
        // and create another.
        if (Math.min(ends[0], ends[1]) >= FIRST_AFTER_STANDARD) {
          return ends;
        }
      }
    }
  }

  private void set(int index, int fd, int events) {
    long at = (long) index * ENTRY;
    fds[index] = fd;
    entries.setInt(at, fd);
    entries.setShort(at + EVENTS, (short) events);
    entries.setShort(at + RESULTS, (short) 0);
  }
}
