package io.gleaner.worker.handler.posix;

import io.gleaner.process.ProcessLimit;
import java.util.function.Consumer;

/**
 * Reduces a worker's concurrency to fit the system's limits on open files and processes. Otherwise,
 * commands would hit those limits and fail through no fault of their items.
 */
public final class SystemLimits {
  /** For the guard with its timers, and for threads that the worker starts later. */
  private static final int RESERVED_PROCESSES = 32;

  private SystemLimits() {}

  /**
   * Returns how many of the {@code wanted} commands can run at once, at least 1, and warns if that
   * is fewer than wanted. Call this before opening the handler, because it also adjusts the
   * process's limit on open files.
   */
  public static int fit(int wanted, Consumer<String> warning) {
    long processes = RESERVED_PROCESSES + (long) ProcessLimit.PER_COMMAND * wanted;
    long byFiles = OpenFileLimit.commandsUnder(OpenFileLimit.soft());
    long byUser = commandsIn(ProcessLimit.roomOfUser(processes));
    long byGroup = commandsIn(ProcessLimit.roomOfControlGroup());
    long fitting = Math.min(byFiles, Math.min(byUser, byGroup));
    int slots = (int) Math.max(1, Math.min(wanted, fitting));
    if (slots < wanted) {
      String limit =
          fitting == byFiles
              ? "open files (ulimit -n)"
              : fitting == byUser
                  ? "processes (ulimit -u)"
                  : "processes of this container or service (pids.max)";
      warning.accept(
          "running only %s items at once instead of %s, because of the limit on %s. Raise it to run more."
              .formatted(slots, wanted, limit));
    }
    OpenFileLimit.restoreIfEnoughFor(slots);
    return slots;
  }

  private static long commandsIn(long processes) {
    return (processes - RESERVED_PROCESSES) / ProcessLimit.PER_COMMAND;
  }
}
