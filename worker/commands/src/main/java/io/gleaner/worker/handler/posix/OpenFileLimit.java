package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import io.gleaner.item.Bytes;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.Executables;
import java.io.File;
import java.util.List;
import java.util.OptionalLong;

/**
 * Manages this process's limit on open files, and the limit that commands receive.
 *
 * <p>The JVM raises its soft limit to the hard limit, but programs that use select(2) or close
 * every descriptor rely on the caller's lower limit. posix_spawn(3) cannot set a limit. The worker
 * therefore restores the caller's limit if that is enough for its own needs, and otherwise starts
 * each command through a program that sets the limit.
 */
final class OpenFileLimit {
  /**
   * The descriptors needed per command: both ends of two or three pipes, and the pidfd that reports
   * its exit.
   */
  private static final int PER_COMMAND = 6;

  /**
   * The descriptors reserved for connections, the guard, logs and anything else that is opened
   * later.
   */
  private static final int RESERVE = 64;

  private static final int RLIMIT_NOFILE = Libc.MACOS ? 8 : 7;

  private OpenFileLimit() {}

  /** Returns the current soft limit on open files. */
  static long soft() {
    return Libc.softLimit(RLIMIT_NOFILE);
  }

  /** Returns how many commands can run at once under a soft limit. */
  static long commandsUnder(long limit) {
    String[] open = new File("/dev/fd").list();
    return (limit - RESERVE - (open == null ? RESERVE : open.length)) / PER_COMMAND;
  }

  /**
   * Lowers the soft limit to the caller's original value, provided that this many commands can
   * still run at once.
   */
  static void restoreIfEnoughFor(int commands) {
    OptionalLong caller = CallerEnvironment.openFiles(System.getenv());
    if (caller.isPresent()
        && caller.getAsLong() < soft()
        && commandsUnder(caller.getAsLong()) >= commands) {
      try (Memory limits = new Memory(2 * Long.BYTES)) {
        if (Libc.getrlimit(RLIMIT_NOFILE, limits) == 0) {
          limits.setLong(0, caller.getAsLong());
          // If this fails, launcher() finds that the limits still differ.
          Libc.setrlimit(RLIMIT_NOFILE, limits);
        }
      }
    }
  }

  /**
   * Returns the words to put before a command so that it runs with the caller's limit on open
   * files. Usually none are needed.
   */
  static List<Bytes> launcher() {
    OptionalLong caller = CallerEnvironment.openFiles(System.getenv());
    if (caller.isEmpty() || caller.getAsLong() >= soft()) {
      return List.of();
    }
    // Prefer prlimit to a shell, because dash drops the environment variables that hold exported
    // bash functions.
    return Executables.onPath("prlimit", System.getenv())
        .map(it -> List.of(it.toString(), "--nofile=" + caller.getAsLong() + ":", "--"))
        .orElseGet(() -> CallerEnvironment.withCallerLimits(System.getenv(), List.of()))
        .stream()
        .map(Bytes::utf8)
        .toList();
  }
}
