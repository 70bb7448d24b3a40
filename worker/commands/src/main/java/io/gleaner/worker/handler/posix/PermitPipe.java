package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A pipe in which each byte is one permit. Another process takes permits by reading them, and this
 * process takes the others back in the same way, so exactly one of the two gets each permit.
 *
 * <p>A new pipe holds one permit, with which the other process checks that it has reached the pipe.
 * No method blocks. Only one thread at a time may use an instance.
 */
public final class PermitPipe implements AutoCloseable {
  /** The most permits that the pipe may hold. */
  public static final int CAPACITY = 4096;

  private static final String OWN_DESCRIPTORS = "/proc/self/fd/";

  // Linux's open(2) flags.
  private static final int READ_WRITE = 2;
  private static final int NON_BLOCKING = 0x800;

  private static final int OWNER_ONLY = 0600;

  private final Memory buffer = new Memory(CAPACITY);
  private final int descriptor;

  private PermitPipe(int descriptor) {
    this.descriptor = descriptor;
    buffer.clear();
  }

  /** Returns whether this system shows the descriptors of a process in /proc. */
  public static boolean isSupported() {
    return !Libc.MACOS && Files.isDirectory(Path.of(OWN_DESCRIPTORS));
  }

  /**
   * Creates a pipe that other processes open through /proc, because a program that wraps them may
   * close inherited descriptors.
   */
  public static PermitPipe create() throws SpawnException {
    int[] ends = Pipes.newPipe();
    try (Memory path = text(Bytes.utf8(OWN_DESCRIPTORS + ends[0]))) {
      return open(path);
    } finally {
      Pipes.closeDescriptor(ends[0]);
      Pipes.closeDescriptor(ends[1]);
    }
  }

  /** Creates a named pipe, for a process that cannot see this one. The caller deletes the file. */
  public static PermitPipe createAt(Path file) throws SpawnException {
    try (Memory path = text(RawPath.name(file))) {
      // If this fails, so does the opening.
      Libc.Linux.mkfifo(path, OWNER_ONLY);
      return open(path);
    }
  }

  private static PermitPipe open(Memory path) throws SpawnException {
    int both = Libc.Linux.open(path, READ_WRITE | NON_BLOCKING | Pipes.O_CLOEXEC);
    if (both < 0) {
      throw new SpawnException(Native.getLastError());
    }
    PermitPipe pipe = new PermitPipe(both);
    pipe.fill(1);
    return pipe;
  }

  private static Memory text(Bytes bytes) {
    Memory text = new Memory(bytes.size() + 1L);
    text.clear();
    text.write(0, bytes.array(), 0, bytes.size());
    return text;
  }

  /**
   * Returns the pipe's path in /proc, a space, and the target of that link. The target tells a
   * process in another namespace that the path means something else there.
   */
  public Bytes address() {
    try {
      Path own = Path.of(OWN_DESCRIPTORS).toRealPath().resolve(Integer.toString(descriptor));
      return Bytes.utf8(own + " " + Files.readSymbolicLink(own));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the {@link #address} of a named pipe, which has no target. */
  public static Bytes addressOf(Path file) {
    return Bytes.latin1(RawPath.name(file).latin1() + " ");
  }

  /** Puts at most {@link #CAPACITY} permits into the empty pipe. */
  public void fill(int permits) {
    if (Libc.write(descriptor, buffer, permits) != permits) {
      throw new IllegalStateException(
          "cannot write to a pipe: " + Libc.strerror(Native.getLastError()));
    }
  }

  /** Removes the permits that are left, and returns their number. */
  public int drain() {
    return (int) Math.max(0, Libc.read(descriptor, buffer, CAPACITY));
  }

  @Override
  public void close() {
    Pipes.closeDescriptor(descriptor);
    buffer.close();
  }
}
