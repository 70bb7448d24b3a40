package io.gleaner.faults.control;

import java.util.List;

/**
 * The start times of commands, read from lines that they have written. Each line begins with the
 * command's fencing token, which is the ledger's time of the start in microseconds.
 */
record Starts(List<Long> micros) {
  private static final long SECOND = 1_000_000;

  static Starts of(List<String> lines) {
    return new Starts(
        lines.stream().map(line -> Long.valueOf(line.split(" ", 2)[0])).sorted().toList());
  }

  /** Returns the highest number of starts within any one second. */
  int mostInASecond() {
    int most = 0;
    int from = 0;
    for (int to = 0; to < micros.size(); to++) {
      while (micros.get(to) - micros.get(from) >= SECOND) {
        from++;
      }
      most = Math.max(most, to - from + 1);
    }
    return most;
  }

  /** Returns the number of starts within this many seconds of the first. */
  long within(long seconds) {
    long end = micros.get(0) + seconds * SECOND;
    return micros.stream().filter(start -> start < end).count();
  }

  /** Returns the longest gap between two starts, in milliseconds. */
  long longestPauseMillis() {
    long longest = 0;
    for (int i = 1; i < micros.size(); i++) {
      longest = Math.max(longest, micros.get(i) - micros.get(i - 1));
    }
    return longest / 1_000;
  }
}
