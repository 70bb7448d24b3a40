package io.gleaner.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What Linux says of a process, also of one that has ended and is not reaped.
 *
 * @param foreground the group that has its terminal now
 * @param executed whether it has become a program of its own since it was forked
 * @param startTime tells it from a later one of the same number
 */
public record ProcessStat(
    boolean ended, long group, long foreground, boolean executed, String startTime) {
  private static final int PF_FORKNOEXEC = 0x40;

  /** Empty if there is no such process, or no /proc. */
  public static Optional<ProcessStat> of(long pid) {
    try {
      String stat =
          Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
      // Behind the name, which may hold anything, parentheses and blanks too.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      boolean ended = "ZX".contains(fields[0]);
      boolean executed = (Long.parseLong(fields[6]) & PF_FORKNOEXEC) == 0;
      long group = Long.parseLong(fields[2]);
      return Optional.of(
          new ProcessStat(ended, group, Long.parseLong(fields[5]), executed, fields[19]));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
