package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A pipe in which each byte is one permit. Another process takes permits by reading them, and this
 * process takes the others back in the same way, so exactly one of the two gets each permit.
 *
 * <p>The other process opens the pipe through /proc, because a program that wraps it may close
 * inherited descriptors. No method blocks. Only one thread at a time may use an instance.
 */
public final class PermitPipe implements AutoCloseable {
  /** The most permits that the pipe may hold. */
  public static final int CAPACITY = 4096;

  private static final String OWN_DESCRIPTORS = "/proc/self/fd/";

  // Linux's open(2) flags.
  private static final int READ_WRITE = 2;
  private static final int NON_BLOCKING = 0x800;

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

  /** Creates an empty pipe, which needs one descriptor. */
  public static PermitPipe create() throws SpawnException {
    int[] ends = Pipes.newPipe();
    String name = OWN_DESCRIPTORS + ends[0];
    try (Memory path = new Memory(name.length() + 1L)) {
      path.setString(0, name, "US-ASCII");
      int both = Libc.Linux.open(path, READ_WRITE | NON_BLOCKING | Pipes.O_CLOEXEC);
      if (both < 0) {
        throw new SpawnException(Native.getLastError());
      }
      return new PermitPipe(both);
    } finally {
      Pipes.closeDescriptor(ends[0]);
      Pipes.closeDescriptor(ends[1]);
    }
  }

  /**
   * Returns the path by which another process opens the pipe, a space, and the target of that link.
   * The target tells a process in another namespace that the path means something else there.
   */
  public String address() {
    try {
      Path own = Path.of(OWN_DESCRIPTORS).toRealPath().resolve(Integer.toString(descriptor));
      return own + " " + Files.readSymbolicLink(own);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
