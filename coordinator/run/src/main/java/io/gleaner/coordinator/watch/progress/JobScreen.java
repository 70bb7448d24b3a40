package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork.Running;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.item.OneLine;
import io.gleaner.item.TerminalText;
import io.gleaner.ledger.JobSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jline.utils.AttributedString;

/** Formats a Job's state as lines for a terminal. It does no I/O. */
public final class JobScreen {
  private static final int MAX_GROUPS = 4;
  private static final int WIDEST_WORKER = 32;
  private static final int WIDEST_ITEM = 32;

  /**
   * The number of lines around the details: the bar, the figures, an empty line and the key hints.
   */
  private static final int FRAME = 4;

  private static final int MIN_NAME_COLUMNS = 20;

  private JobScreen() {}

  /**
   * Returns the lines of a screen of this size, with {@code last} at the bottom. The items that
   * have run longest come first, so they stay visible when there are many workers.
   */
  public static List<String> lines(JobOverview picture, int width, int height, String last) {
    List<String> lines = new ArrayList<>(List.of(bar(picture, width), figures(picture)));
    List<String> standstill =
        wrapped(TerminalText.clean(picture.standstill()).lines().toList(), width);
    // The line that cancels items can be longer than the screen.
    standstill = cut(standstill, Math.max(1, (height - FRAME) / 2));
    lines.addAll(standstill);
    lines.addAll(details(picture, height - FRAME - standstill.size()));
    return text(lines, width, height, last);
  }

  /** Returns the end of a text as a screen of this size, with {@code last} at the bottom. */
  public static List<String> text(List<String> text, int width, int height, String last) {
    List<String> lines = new ArrayList<>(text);
    lines.addAll(List.of("", last));
    return lines.stream()
        .skip(Math.max(0, lines.size() - height))
        .map(line -> beginning(line, width))
        .map(String::stripTrailing)
        .toList();
  }

  /** Breaks lines without control characters, other than tabs, so that none exceeds the width. */
  public static List<String> wrapped(List<String> lines, int width) {
    return lines.stream()
        .map(line -> new AttributedString(line.replace("\t", "    ")))
        .flatMap(line -> line.columnSplitLength(Math.max(2, width)).stream())
        .map(AttributedString::toString)
        .toList();
  }

  /**
   * Returns at most {@code height} lines on running and failed items. Each section follows an empty
   * line.
   */
  public static List<String> details(JobOverview picture, int height) {
    List<String> failed = failed(picture.failed());
    int room = height - (failed.isEmpty() ? 0 : failed.size() + 1);
    List<String> running = room > 2 ? cut(running(picture, room - 1), room - 1) : List.of();
    List<String> lines = new ArrayList<>();
    for (List<String> part : List.of(running, room >= 0 ? failed : List.<String>of())) {
      if (!part.isEmpty()) {
        lines.add("");
        lines.addAll(part);
      }
    }
    return lines;
  }

  /**
   * Returns a text's width in terminal columns. A Chinese character or an emoji takes two, and an
   * accent none.
   */
  private static int size(String text) {
    return new AttributedString(text).columnLength();
  }

  private static String beginning(String text, int columns) {
    return new AttributedString(text).columnSubSequence(0, columns).toString();
  }

  private static String padded(String text, int columns) {
    return text + " ".repeat(Math.max(0, columns - size(text)));
  }

  /** Returns untrusted text as one line of about this width, with an ellipsis if it was cut. */
  private static String shortened(String text, int columns) {
    String line = OneLine.of(text, columns);
    return size(line) > columns + 1 ? beginning(line, columns) + "…" : line;
  }

  private static List<String> cut(List<String> lines, int most) {
    if (lines.size() <= most) {
      return lines;
    }
    List<String> cut = new ArrayList<>(lines.subList(0, most - 1));
    cut.add("… and " + Texts.number(lines.size() - most + 1L) + " more");
    return cut;
  }

  private static String bar(JobOverview picture, int width) {
    JobSnapshot job = picture.job();
    ListCounts counts = picture.counts();
    String name = shortened(job.job(), Math.max(MIN_NAME_COLUMNS, width / 2)) + " ";
    if (counts.total().isEmpty()) {
      return name;
    }
    long total = counts.total().getAsLong();
    String percent = " %3d %%".formatted(Texts.percent(counts.done(), total));
    int room = Math.max(0, width - size(name) - size(percent) - 2);
    return name + Texts.bar(room, counts.done(), total) + percent;
  }

  private static String figures(JobOverview picture) {
    JobSnapshot job = picture.job();
    ListCounts counts = picture.counts();
    List<String> parts = new ArrayList<>();
    switch (job.view().phase()) {
      case ACTIVE -> {
        if (job.view().suspended() || job.view().draining()) {
          parts.add(job.view().suspended() ? "suspended" : "finishing");
        }
      }
      case COMPLETE -> parts.add("complete");
      case FAILED -> parts.add("failed (" + job.view().reason() + ")");
    }
    String of = counts.total().isEmpty() ? "" : " of " + Texts.number(counts.total().getAsLong());
    String kept = counts.kept() == 0 ? "" : " (" + Texts.number(counts.kept()) + " kept)";
    parts.add(Texts.number(counts.done()) + of + " done" + kept);
    if (job.failed() > 0) {
      parts.add(Texts.number(job.failed()) + " failed");
    }
    parts.add(Texts.number(job.running()) + " running");
    if (job.pausedMillis() > 0) {
      parts.add("paused for " + Texts.about(job.pausedMillis()));
    }
    picture.perSecond().ifPresent(rate -> parts.add(Texts.rate(rate) + "/s"));
    picture.elapsed().ifPresent(millis -> parts.add(Texts.duration(millis) + " so far"));
    picture.left().ifPresent(millis -> parts.add(Texts.about(millis) + " left"));
    return String.join(", ", parts);
  }

  /** An item's last line goes below it if there is room for that, and otherwise after it. */
  private static List<String> running(JobOverview picture, int height) {
    record ItemAtWorker(WorkerAtWork worker, Running item) {}
    List<ItemAtWorker> rows =
        picture.workers().stream()
            .flatMap(worker -> worker.items().stream().map(item -> new ItemAtWorker(worker, item)))
            .sorted(Comparator.comparingLong((ItemAtWorker row) -> row.item().millis()).reversed())
            .toList();
    if (rows.isEmpty()) {
      return List.of();
    }
    int ids = rows.stream().mapToInt(row -> size(row.worker().id())).max().orElse(0);
    int widest = Math.max(6, Math.min(WIDEST_WORKER, ids));
    List<String> names = rows.stream().map(row -> name(row.item())).toList();
    int longest = Math.max(14, names.stream().mapToInt(JobScreen::size).max().orElse(0));
    long printing = rows.stream().filter(row -> !row.item().lastLine().isEmpty()).count();
    boolean below = 1 + rows.size() + printing <= height;
    String format = "%s  %s  %-7s  %12s  %s";
    List<String> lines = new ArrayList<>();
    lines.add(
        format.formatted(
            padded("WORKER", widest), padded("ITEM", longest), "ATTEMPT", "FOR", "× MEDIAN"));
    for (int i = 0; i < rows.size(); i++) {
      ItemAtWorker row = rows.get(i);
      Running item = row.item();
      lines.add(
          format.formatted(
              padded(shortened(row.worker().id(), WIDEST_WORKER - 1), widest),
              padded(names.get(i), longest),
              item.attempt(),
              Texts.duration(item.millis()),
              (item.times() == 0 ? "" : String.format(Locale.ROOT, "%8.1f", item.times()))
                  + (item.slow() ? " slow" : "")
                  + (row.worker().silent() ? " not responding" : "")));
      if (!item.lastLine().isEmpty()) {
        String before = below ? " ".repeat(widest) : lines.remove(lines.size() - 1).stripTrailing();
        lines.add(before + "  > " + item.lastLine());
      }
    }
    return lines;
  }

  private static String name(Running item) {
    long first = item.index() + 1;
    return item.count() > 1
        ? first + "-" + (item.index() + item.count())
        : (first + " " + shortened(item.name(), WIDEST_ITEM)).strip();
  }

  private static List<String> failed(FailedItems failed) {
    List<String> lines = new ArrayList<>();
    for (FailedItems.Cause cause : failed.causes().stream().limit(MAX_GROUPS).toList()) {
      lines.add("%6s  %s".formatted(Texts.number(cause.count()), cause.heading()));
    }
    if (!lines.isEmpty()) {
      lines.add(0, "FAILED  CAUSE");
    }
    return lines;
  }
}
