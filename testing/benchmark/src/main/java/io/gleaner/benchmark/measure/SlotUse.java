package io.gleaner.benchmark.measure;

/** Works out how busy workers were, from the times at which their handlers began and ended. */
public final class SlotUse {
  /** The prefixes of log lines, which the time in milliseconds follows. */
  public static final String BEGAN = "began ";

  public static final String ENDED = "ended ";

  private SlotUse() {}

  /**
   * Returns the mean number of handlers that ran between two times. Other lines and an incomplete
   * last line are ignored.
   */
  public static double meanRunning(String log, long from, long to) {
    String whole = log.substring(0, log.lastIndexOf('\n') + 1);
    return (double) (millisAfter(BEGAN, whole, from, to) - millisAfter(ENDED, whole, from, to))
        / (to - from);
  }

  /** Adds up how much of the period lies after each event of one kind. */
  private static long millisAfter(String prefix, String log, long from, long to) {
    return log.lines()
        .filter(line -> line.matches(prefix + "[0-9]+"))
        .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
        .map(time -> Math.max(0, to - Math.max(from, time)))
        .sum();
  }
}
