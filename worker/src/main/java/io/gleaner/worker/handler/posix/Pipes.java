package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;

/**
 * Pipes to other processes, each at a place of its own: waits until one is ready, then reads and
 * writes without blocking. Worth keeping for the next pipes. Used by one thread at a time.
 */
public final class Pipes {
  /** Number of no descriptor: its place is not waited for. */
  public static final int NONE = -1;

  private static final int POLLIN = 1;
  private static final int POLLOUT = 4;
  // struct pollfd: int fd, short events, short revents
  private static final int ENTRY = 8;
  private static final int EVENTS = 4;
  private static final int RESULTS = 6;
  private static final int BUFFER = 64 * 1024;
  private static final int O_CLOEXEC = 0x80000;
  private static final int FIRST_AFTER_STANDARD = 3;

  private final int[] fds;
  private final Memory entries;
  private final Memory buffer = new Memory(BUFFER);
  private final byte[] bytes = new byte[BUFFER];

  /** So many places, all empty. */
  public Pipes(int places) {
    fds = new int[places];
    entries = new Memory((long) places * ENTRY);
    for (int place = 0; place < places; place++) {
      toRead(place, NONE);
    }
  }

  /** Makes a pipe to read from; returns the end to write to, which the caller closes. */
  public int openToRead(int place) throws SpawnException {
    int[] ends = newPipe();
    toRead(place, ends[0]);
    return ends[1];
  }

  /** Makes a pipe to write to; returns the end to read from, which the caller closes. */
  public int openToWrite(int place) throws SpawnException {
    int[] ends = newPipe();
    set(place, ends[1], POLLOUT);
    return ends[0];
  }

  /** Puts any descriptor here, to wait until it can be read or has ended. */
  public void toRead(int place, int fd) {
    set(place, fd, POLLIN);
  }

  /** Whether the place is waited for, as at first. */
  public void watch(int place, boolean now) {
    entries.setInt((long) place * ENTRY, now ? fds[place] : NONE);
  }

  /** Waits until something is ready, or so many milliseconds; a negative number is for ever. */
  public void await(int timeoutMillis) {
    if (Libc.poll(entries, fds.length, timeoutMillis) < 0) {
      // A signal came first. The results are then not set, so nothing may count as ready.
      for (int place = 0; place < fds.length; place++) {
        entries.setShort((long) place * ENTRY + RESULTS, (short) 0);
      }
    }
  }

  /** Whether the descriptor at this place was ready, ended or in error when the wait ended. */
  public boolean ready(int place) {
    return entries.getShort((long) place * ENTRY + RESULTS) != 0;
  }

  /** Reads once, if the place is ready, into {@link #bytes}; closes what has ended. */
  public int read(int place) {
    if (!ready(place)) {
      return 0;
    }
    int count;
    do {
      count = (int) Libc.read(fds[place], buffer, BUFFER);
    } while (count < 0 && Native.getLastError() == Libc.EINTR);
    if (count <= 0) {
      close(place);
      return 0;
    }
    buffer.read(0, bytes, 0, count);
    return count;
  }

  /** What the last {@link #read} has read, from 0. */
  public byte[] bytes() {
    return bytes;
  }

  /**
   * Writes as much as certainly does not block, if the place is ready; closes it if nobody reads
   * any more. Returns from where the rest is to be written.
   */
  public int write(int place, byte[] source, int from) {
    if (from == source.length || !ready(place)) {
      return from;
    }
    int length = Math.min(source.length - from, Libc.PIPE_BUF);
    buffer.write(0, source, from, length);
    int count = (int) Libc.write(fds[place], buffer, length);
    if (count < 0 && Native.getLastError() != Libc.EINTR) {
      close(place);
    }
    return from + Math.max(count, 0);
  }

  /** This process's end, or {@link #NONE}. */
  public int descriptor(int place) {
    return fds[place];
  }

  /** Closes this end, if there is one. */
  public void close(int place) {
    if (fds[place] != NONE) {
      closeDescriptor(fds[place]);
      toRead(place, NONE);
    }
  }

  /** Closes a descriptor; {@link #NONE} is none. */
  public static void closeDescriptor(int fd) {
    if (fd != NONE) {
      Libc.close(fd);
    }
  }

  /** The end to read from and the one to write to; no child of another thread inherits them. */
  private static int[] newPipe() throws SpawnException {
    while (true) {
      try (Memory pair = new Memory(2 * Integer.BYTES)) {
        int failed = Libc.MACOS ? Libc.pipe(pair) : Libc.Linux.pipe2(pair, O_CLOEXEC);
        if (failed != 0) {
          throw new SpawnException(Native.getLastError());
        }
        int[] ends = pair.getIntArray(0, 2);
        // A process started with standard descriptors closed gets their numbers here. Such a pipe
        // stays as it is, to fill the gap: in a child these numbers are always something else.
        if (Math.min(ends[0], ends[1]) >= FIRST_AFTER_STANDARD) {
          return ends;
        }
      }
    }
  }

  private void set(int place, int fd, int events) {
    long at = (long) place * ENTRY;
    fds[place] = fd;
    entries.setInt(at, fd);
    entries.setShort(at + EVENTS, (short) events);
    entries.setShort(at + RESULTS, (short) 0);
  }
}
