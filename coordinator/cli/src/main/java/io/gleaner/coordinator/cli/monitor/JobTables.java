package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.service.display.Ages;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.coordinator.watch.page.PageSource.Listing;
import io.gleaner.coordinator.watch.page.PageSource.Row;
import io.gleaner.coordinator.watch.page.PageSource.Section;
import io.gleaner.coordinator.watch.progress.JobFigures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Arranges the Jobs for the monitor's start page. */
final class JobTables {
  /** Limits the rows of each section. The filter finds the other Jobs. */
  static final int MAX_ROWS = 100;

  private static final List<String> COLUMNS =
      List.of("STATE", "PROGRESS", "SPEED", "FAILED", "AGE", "STANDSTILL");
  private static final String NONE = "<none>";

  private enum Group {
    ATTENTION("Need attention"),
    OPEN("Open"),
    ENDED("Ended");

    private final String heading;

    Group(String heading) {
      this.heading = heading;
    }

    static Group of(MonitoredJob job) {
      return job.needsAttention() ? ATTENTION : job.ended() ? ENDED : OPEN;
    }
  }

  private JobTables() {}

  /** Lists the Jobs whose names contain {@code filter}. Within a section, open Jobs come first. */
  static Listing of(Snapshot snapshot, String filter, long now) {
    String part = filter.strip().toLowerCase(Locale.ROOT);
    Map<Group, List<MonitoredJob>> groups =
        snapshot.jobs().stream()
            .filter(job -> job.name().contains(part))
            .sorted(
                // A Job with exactly this name must be found even among many that contain it.
                Comparator.comparing((MonitoredJob job) -> !job.name().equals(part))
                    .thenComparing(MonitoredJob::ended)
                    .thenComparingLong(job -> -job.changedAt())
                    .thenComparing(MonitoredJob::name))
            .collect(Collectors.groupingBy(Group::of, TreeMap::new, Collectors.toList()));
    List<Section> sections = new ArrayList<>();
    groups.forEach((group, jobs) ->
        sections.add(
            new Section(
                "%s (%s)".formatted(group.heading, Texts.number(jobs.size())),
                COLUMNS,
                jobs.stream().limit(MAX_ROWS).map(job -> row(job, now)).toList(),
                Math.max(0, jobs.size() - MAX_ROWS))));
    String whenEmpty =
        snapshot.readAt() == 0
            ? "The Jobs have not been read yet."
            : part.isEmpty() ? "The servers have no Jobs." : "No Job's name contains this text.";
    return new Listing(
        "All Jobs", sections, whenEmpty, /* hasFilter= */ true, outage(snapshot, now));
  }

  private static Row row(MonitoredJob job, long now) {
    JobFigures figures = job.figures();
    long done = job.kept() + figures.done();
    long total = job.kept() + figures.total();
    String progress =
        figures.total() < 0
            ? Texts.number(done) + " so far"
            : "%s of %s (%s %%)"
                .formatted(Texts.number(done), Texts.number(total), Texts.percent(done, total));
    boolean moves = !job.ended() && job.standstill().isEmpty() && job.perSecond().orElse(0) > 0;
    return new Row(
        job.name(),
        job.name(),
        List.of(
            job.status() + (job.reason().isEmpty() ? "" : " (" + job.reason() + ")"),
            progress,
            moves ? Texts.rate(job.perSecond().getAsDouble()) + "/s" : NONE,
            figures.failed() == 0 ? NONE : Texts.number(figures.failed()),
            since(job.createdAt(), now),
            job.standstill().map(Cause::word).orElse(NONE)));
  }

  private static String outage(Snapshot snapshot, long now) {
    List<String> sentences = new ArrayList<>();
    if (!snapshot.ledgerError().isEmpty()) {
      sentences.add(snapshot.ledgerError());
      if (snapshot.readAt() > 0) {
        sentences.add("This list is %s old.".formatted(since(snapshot.readAt(), now)));
      }
    }
    if (!snapshot.brokerError().isEmpty()) {
      sentences.add(snapshot.brokerError());
    }
    return String.join(" ", sentences);
  }

  private static String since(long then, long now) {
    // The clock of Redis may be ahead of this machine's.
    return Ages.human(Duration.ofMillis(Math.max(0, now - then)));
  }
}
