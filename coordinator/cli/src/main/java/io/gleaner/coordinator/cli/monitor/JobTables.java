package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.applied.display.Ages;
import io.gleaner.coordinator.watch.page.PageSource.AllJobs;
import io.gleaner.coordinator.watch.page.PageSource.JobRow;
import io.gleaner.coordinator.watch.page.PageSource.JobSection;
import io.gleaner.coordinator.watch.page.Reasons;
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
  static AllJobs of(Snapshot snapshot, String filter, long now) {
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
    List<JobSection> sections = new ArrayList<>();
    groups.forEach((group, jobs) ->
        sections.add(
            new JobSection(
                group.heading,
                jobs.size(),
                jobs.stream().limit(MAX_ROWS).map(JobTables::row).toList())));
    String whenEmpty =
        snapshot.readAt() == 0
            ? "The Jobs have not been read yet."
            : part.isEmpty() ? "The servers have no Jobs." : "No Job's name contains this text.";
    return new AllJobs(sections, whenEmpty, outage(snapshot, now), now);
  }

  private static JobRow row(MonitoredJob job) {
    JobFigures figures = job.figures();
    String standstill = job.standstill().map(Reasons::ofStandstill).orElse("");
    return new JobRow(
        job.name(),
        job.status(),
        (Reasons.ofFailure(job.reason()) + " " + standstill).strip(),
        job.needsAttention(),
        job.kept() + figures.done(),
        figures.failed(),
        figures.total() < 0 ? -1 : job.kept() + figures.total(),
        job.perSecond().orElse(0),
        job.createdAt(),
        figures.endedAt());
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
