package io.gleaner.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Fields from a process's {@code /proc/PID/stat} on Linux, which is also available for a zombie.
 *
 * @param ended whether the process has exited
 * @param group the id of its process group
 * @param foreground the id of the foreground process group of its terminal
 * @param executed whether the process has called exec since it was forked
 * @param startTime the start time, which distinguishes the process from a later one with the same
 *     pid
 * @param environmentSize the size of its environment in bytes, or -1 while exec is loading a
 *     program
 */
public record ProcessStat(
    boolean ended,
    long group,
    long foreground,
    boolean executed,
    String startTime,
    long environmentSize) {
  private static final int PF_FORKNOEXEC = 0x40;

  // These are positions after the program's name, and so three less than the numbers in proc(5).
  private static final int MEMORY_SIZE = 20;
  private static final int CODE_START = 23;
  private static final int ENVIRONMENT_START = 47;
  private static final int ENVIRONMENT_END = 48;

  /** Reads the state of a process, or returns empty if the process or /proc does not exist. */
  public static Optional<ProcessStat> of(long pid) {
    try {
      String stat =
          Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
      // The fields start after the last ')', because the program name before it may contain spaces
      // and parentheses.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      boolean ended = "ZX".contains(fields[0]);
      boolean executed = (Long.parseLong(fields[6]) & PF_FORKNOEXEC) == 0;
      long group = Long.parseLong(fields[2]);
      // Exec first gives the process new memory, and sets the address of its code last.
      boolean loading = !fields[MEMORY_SIZE].equals("0") && fields[CODE_START].equals("0");
      long environmentSize = loading ? -1 : environmentSize(fields);
      return Optional.of(
          new ProcessStat(
              ended, group, Long.parseLong(fields[5]), executed, fields[19], environmentSize));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static long environmentSize(String[] fields) {
    // Linux before 3.5 and some emulations of it end the line before these fields.
    return fields.length < 50
        ? 0
        : Long.parseUnsignedLong(fields[ENVIRONMENT_END])
            - Long.parseUnsignedLong(fields[ENVIRONMENT_START]);
  }
}
