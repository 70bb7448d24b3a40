package io.gleaner.coordinator.wording;

import io.gleaner.item.ErrorOutput;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.platform.ThisHost;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;

/**
 * Formats numbers, times and states for users. It always uses the US locale, for which Java loads
 * no extra data.
 */
public final class Texts {
  private static final int LONGEST_REASON = 200;

  private Texts() {}

  /** Formats a number with thousands separators, as in "1,234". */
  public static String number(long number) {
    return String.format(Locale.US, "%,d", number);
  }

  /** Formats a number with its noun, as in "1 item" and "2,000 items". */
  public static String count(long number, String noun) {
    return number(number) + " " + noun + (number == 1 ? "" : "s");
  }

  /** Formats a number of bytes, as in "512 bytes" and "1.5 MiB". */
  public static String size(long bytes) {
    if (bytes < 1024) {
      return count(bytes, "byte");
    }
    int power = Math.min(4, (63 - Long.numberOfLeadingZeros(bytes)) / 10);
    return String.format(
        Locale.US, "%.1f %siB", bytes / Math.pow(1024, power), "KMGT".charAt(power - 1));
  }

  /** Returns why an attempt failed: the error, followed by the cause in its standard error. */
  public static String reason(String error, String errorTail) {
    String last = ErrorOutput.cause(errorTail, LONGEST_REASON);
    return OneLine.of(error, LONGEST_REASON)
        + (last.isEmpty() || error.endsWith(last) ? "" : ": " + last);
  }

  /**
   * Returns the final phase of a Job that has ended. Otherwise returns "Running", "Suspended", or
   * "Interrupted" if it has neither a coordinator nor workers. A Job that was filled or submitted
   * needs no coordinator once its list is complete, and is "Waiting" while it has no workers.
   */
  public static String status(JobSnapshot job) {
    boolean deserted = job.leader().isEmpty() && job.workers().isEmpty();
    boolean needsRun = job.submission().isEmpty() && LedgerParameters.of(job.spec()).namesWork();
    String idle = job.total() < 0 || needsRun ? "Interrupted" : "Waiting";
    String active = job.view().suspended() ? "Suspended" : deserted ? idle : "Running";
    return job.ended() ? job.view().phase().text() : active;
  }

  /** Returns the percentage that is done. It is rounded down, so 100 means that all are done. */
  public static long percent(long done, long total) {
    return total == 0 ? 100 : 100 * done / total;
  }

  /** Returns a progress bar of this many columns, plus its two brackets. */
  public static String bar(int columns, long done, long total) {
    int filled = total == 0 ? columns : (int) (columns * Math.min(done, total) / total);
    return "[" + "#".repeat(filled) + ".".repeat(columns - filled) + "]";
  }

  /** Formats a rate with about three significant digits, as in 0.052, 4.06, 40.6 and 406. */
  public static String rate(double perSecond) {
    String format =
        perSecond < 1 ? "%.3f" : perSecond < 10 ? "%.2f" : perSecond < 100 ? "%.1f" : "%.0f";
    return String.format(Locale.US, format, perSecond);
  }

  /** Formats an estimated duration, without fractions of a second. */
  public static String about(long millis) {
    return millis < 60_000 ? (millis + 999) / 1000 + " s" : duration(millis);
  }

  /** Formats a duration, as in "0.3 s", "4 min 05 s", "3 h 02 min" and "2 d 03 h". */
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

  /** Returns a phrase such as ", on a, b", or nothing if no host but this machine is listed. */
  public static String onHosts(List<String> hosts) {
    return hosts.stream().allMatch(ThisHost.name()::equals)
        ? ""
        : ", on " + OneLine.of(String.join(", ", new LinkedHashSet<>(hosts)), LONGEST_REASON);
  }
}
