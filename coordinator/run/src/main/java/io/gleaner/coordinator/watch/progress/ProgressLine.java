package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.ledger.JobSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** Formats the one line that shows a Job's progress. It does no I/O. */
final class ProgressLine {
  private static final int BAR_WIDTH = 20;
  private static final double LONGEST_ETA_SECONDS = 100 * 86_400.0;

  /**
   * Returns the line, without a newline. The least important parts are dropped until it fits the
   * width.
   */
  static String format(
      JobSnapshot job, ListCounts counts, OptionalDouble perSecond, int width, boolean bar) {
    OptionalLong total = counts.total();
    double rate = perSecond.orElse(0);
    List<Part> parts = new ArrayList<>();
    long ended = counts.done() + job.failed();
    String done = Texts.number(counts.done());
    if (total.isPresent()) {
      long all = total.getAsLong();
      if (bar) {
        parts.add(new Part(5, "", Texts.bar(BAR_WIDTH, counts.done(), all)));
      }
      parts.add(new Part(0, " ", done + " of " + Texts.number(all) + " done"));
      parts.add(new Part(3, " ", "(" + Texts.percent(counts.done(), all) + " %)"));
    } else {
      parts.add(new Part(0, "", done + " done"));
      // A resumed run may have more ended items than it has read again so far.
      long soFar = Math.max(counts.filled(), ended);
      parts.add(new Part(2, " ", "of " + Texts.number(soFar) + " so far"));
    }
    if (job.failed() > 0) {
      parts.add(new Part(1, ", ", Texts.number(job.failed()) + " failed"));
    }
    parts.add(new Part(4, ", ", Texts.number(job.running()) + " running"));
    if (job.retries() > 0) {
      parts.add(new Part(4, ", ", Texts.number(job.retries()) + " tried again"));
    }
    if (job.view().suspended()) {
      parts.add(new Part(2, ", ", "suspended"));
    } else if (job.view().draining()) {
      parts.add(new Part(2, ", ", "finishing, then suspended"));
    } else if (job.pausedMillis() > 0) {
      parts.add(new Part(2, ", ", "paused for " + Texts.about(job.pausedMillis())));
    } else {
      if (rate > 0) {
        parts.add(new Part(4, ", ", Texts.rate(rate) + "/s"));
      }
      double left = secondsLeft(job, total.orElse(0) - ended, rate);
      if (left > 0 && left < LONGEST_ETA_SECONDS) {
        parts.add(new Part(2, ", ", Texts.about((long) (left * 1000)) + " left"));
      }
    }
    return fitted(parts, width);
  }

  private static double secondsLeft(JobSnapshot job, long open, double rate) {
    if (job.estimatedMillis() >= 0 && open > 0) {
      return job.estimatedMillis() / 1000.0;
    }
    return rate > 0 ? open / rate : 0;
  }

  /** Returns the progress as a JSON object. The total is null until it is known. */
  static String json(JobSnapshot job, OptionalLong total, OptionalDouble perSecond) {
    return String.format(
        Locale.US,
        "{\"total\":%s,\"filled\":%s,\"done\":%s,\"failed\":%s,\"running\":%s,\"perSecond\":%.3f}",
        total.isPresent() ? total.getAsLong() : "null",
        job.filled(),
        job.done(),
        job.failed(),
        job.running(),
        perSecond.orElse(0));
  }

  static String filling(long published, OptionalDouble perSecond, int width) {
    List<Part> parts = new ArrayList<>();
    parts.add(new Part(0, "", Texts.count(published, "item") + " published"));
    perSecond.ifPresent(rate -> parts.add(new Part(1, ", ", Texts.rate(rate) + "/s")));
    return fitted(parts, width);
  }

  static String sorting(long read, int width) {
    List<Part> parts = new ArrayList<>();
    parts.add(new Part(0, "", "sorting the list"));
    parts.add(new Part(1, ": ", Texts.count(read, "item") + " read"));
    return fitted(parts, width);
  }

  static String checking(long checked, long all, int width) {
    List<Part> parts = new ArrayList<>();
    parts.add(new Part(0, "", "checking that the input is the same as before"));
    parts.add(new Part(1, ": ", Texts.number(checked) + " of " + Texts.count(all, "item")));
    return fitted(parts, width);
  }

  private static String fitted(List<Part> parts, int width) {
    while (join(parts).length() > width && parts.size() > 1) {
      parts.remove(Collections.max(parts, Comparator.comparingInt(Part::rank)));
    }
    String line = join(parts);
    return line.substring(0, Math.max(0, Math.min(width, line.length())));
  }

  private static String join(List<Part> parts) {
    StringBuilder line = new StringBuilder();
    for (Part part : parts) {
      line.append(line.isEmpty() ? "" : part.separator()).append(part.text());
    }
    return line.toString();
  }

  /** A part of the line. Parts with a higher rank are dropped first. */
  private record Part(int rank, String separator, String text) {}
}
