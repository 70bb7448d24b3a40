package io.gleaner.coordinator.terminal;

import io.gleaner.item.OneLine;
import io.gleaner.ledger.JobSummary;
import java.util.Locale;

/** Numbers and states as people read them; in the one locale for which Java loads no data. */
public final class Texts {
  private static final int LONGEST_REASON = 200;

  private Texts() {}

  /** "1,234". */
  public static String number(long number) {
    return String.format(Locale.US, "%,d", number);
  }

  /** "1 item", "2,000 items". */
  public static String count(long number, String noun) {
    return number(number) + " " + noun + (number == 1 ? "" : "s");
  }

  /** Why an attempt failed: what happened, and the last line of its standard error. */
  public static String reason(String error, String errorTail) {
    String last = OneLine.last(errorTail, LONGEST_REASON);
    return OneLine.of(error, LONGEST_REASON) + (last.isEmpty() ? "" : ": " + last);
  }

  /** How it has ended; else "Running", "Suspended" or, if nobody is at it, "Interrupted". */
  public static String status(JobSummary job) {
    boolean deserted = job.leader().isEmpty() && job.workers().isEmpty();
    String active = job.view().suspended() ? "Suspended" : deserted ? "Interrupted" : "Running";
    return job.ended() ? job.view().phase().text() : active;
  }

  /** Rounded down: 100 % is said only when all are done. */
  public static long percent(long done, long total) {
    return total == 0 ? 100 : 100 * done / total;
  }

  /** How many of all items have ended, as a bar of so many columns between brackets. */
  public static String bar(int columns, long ended, long total) {
    int filled = total == 0 ? columns : (int) (columns * Math.min(ended, total) / total);
    return "[" + "#".repeat(filled) + ".".repeat(columns - filled) + "]";
  }

  /** A rate with three digits that matter: 0.052, 4.06, 40.6, 406. */
  public static String rate(double perSecond) {
    String format =
        perSecond < 1 ? "%.3f" : perSecond < 10 ? "%.2f" : perSecond < 100 ? "%.1f" : "%.0f";
    return String.format(Locale.US, format, perSecond);
  }

  /** The same of a forecast: "12 s", which is no better known. */
  public static String about(long millis) {
    return millis < 60_000 ? (millis + 999) / 1000 + " s" : duration(millis);
  }

  /** "0.3 s", "12.3 s", "4 min 05 s", "3 h 02 min", "2 d 03 h". */
  public static String duration(long millis) {
    long seconds = millis / 1000;
    if (seconds < 60) {
      return String.format(Locale.US, "%s.%s s", seconds, millis % 1000 / 100);
    }
    if (seconds < 3600) {
      return String.format(Locale.US, "%s min %02d s", seconds / 60, seconds % 60);
    }
    long minutes = seconds / 60;
    if (minutes < 24 * 60) {
      return String.format(Locale.US, "%s h %02d min", minutes / 60, minutes % 60);
    }
    long hours = minutes / 60;
    return String.format(Locale.US, "%s d %02d h", hours / 24, hours % 24);
  }
}
