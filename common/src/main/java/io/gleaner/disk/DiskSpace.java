package io.gleaner.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Writes that wait while their disk is full. The person is told once, however many wait. */
public final class DiskSpace {
  /** A write that leaves nothing behind where it fails, or goes on there when repeated. */
  @FunctionalInterface
  public interface Write<T> {
    /** Writes. */
    T write() throws IOException;
  }

  private static final Duration MOMENT = Duration.ofMillis(500);

  /** What a Redis needs to start, and to write for a while. */
  private static final int ROOM_BYTES = 1 << 20;

  /** The C library's texts for ENOSPC and EDQUOT; Java has no other sign of them. */
  private static final List<String> FULL =
      List.of("No space left on device", "Disk quota exceeded");

  private static volatile Consumer<Duration> pause = DiskSpace::sleep;
  private static volatile Consumer<String> notices =
      sentence -> LoggerFactory.getLogger(DiskSpace.class).warn("{}", sentence);
  private static int waiters;

  private DiskSpace() {}

  /**
   * Says how this program waits from now on; before, it sleeps, and a signal ends it.
   *
   * @param moment waits for so long; throws if the program is to stop instead
   * @param person hears a sentence when the waiting begins, and when there is room again
   */
  public static void waitBy(Consumer<Duration> moment, Consumer<String> person) {
    pause = moment;
    notices = person;
  }

  /** Repeats a write for as long as {@code target}, a path or a name, has no room for it. */
  public static <T> T insist(Object target, Write<T> write) throws IOException {
    boolean waited = false;
    boolean written = false;
    try {
      while (true) {
        try {
          T result = write.write();
          written = true;
          return result;
        } catch (IOException e) {
          if (!isFull(e)) {
            throw e;
          }
          if (!waited) {
            // Throws if the program is stopping already: then there is nothing to tell.
            pause.accept(Duration.ZERO);
            begin(target, e);
            waited = true;
          }
        }
        pause.accept(MOMENT);
      }
    } finally {
      if (waited) {
        end(written);
      }
    }
  }

  /** Opens a file to read and write it; makes it if need be, and waits for room for that. */
  public static FileChannel open(Path file) throws IOException {
    return insist(file, () -> FileChannel.open(file, CREATE, READ, WRITE));
  }

  /** Whether something waits for room now: what else is in trouble is so for that reason. */
  public static synchronized boolean isAwaited() {
    return waiters > 0;
  }

  /** Throws if there is no room in a folder for more than a few writes. */
  public static void require(Path folder) throws IOException {
    Path probe = folder.resolve("room.new");
    try {
      Files.write(probe, new byte[ROOM_BYTES]);
    } finally {
      Files.deleteIfExists(probe);
    }
  }

  private static synchronized void begin(Object target, IOException why) {
    waiters++;
    if (waiters == 1) {
      notices.accept(
          "disk full: there is no room for %s (%s). Waiting until there is."
              .formatted(target, reason(why)));
    }
  }

  private static synchronized void end(boolean written) {
    waiters--;
    if (waiters == 0 && written) {
      notices.accept("there is room again: going on.");
    }
  }

  private static boolean isFull(IOException error) {
    String text = String.valueOf(error.getMessage());
    return FULL.stream().anyMatch(text::contains) || isSaidOfFullDevice(text);
  }

  /** The C library may speak another language. */
  private static boolean isSaidOfFullDevice(String text) {
    try {
      Files.write(Path.of("/dev/full"), new byte[1], WRITE);
      return false;
    } catch (IOException full) {
      return full.getClass() == IOException.class && text.contains(reason(full));
    }
  }

  /** What a file system's error says, for a person. */
  public static String reason(IOException error) {
    if (error instanceof NoSuchFileException) {
      return "no such file or folder";
    }
    if (error instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (error instanceof FileAlreadyExistsException) {
      return "a file is in the way";
    }
    String reason =
        error instanceof FileSystemException detailed ? detailed.getReason() : error.getMessage();
    return reason != null ? reason : error.getClass().getSimpleName();
  }

  private static void sleep(Duration moment) {
    LockSupport.parkNanos(moment.toNanos());
    if (Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException("interrupted while waiting for room on a full disk");
    }
  }
}
