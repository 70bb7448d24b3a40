package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.watch.progress.JobFigures;
import io.gleaner.coordinator.watch.progress.JobMetrics;
import io.gleaner.metrics.MetricFamily;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Renders the monitor's metrics: those of the open and the recently ended Jobs, and its own. */
final class MonitorMetrics {
  static final Duration KEPT_FOR = Duration.ofHours(24);

  /**
   * Limits the ended Jobs with failures, and separately those without, so that neither kind can
   * crowd the other out.
   */
  static final int MAX_ENDED = 500;

  private static final List<MetricFamily<String>> SERVERS =
      List.of(
          new MetricFamily<>(
              "gleaner_monitor_server_up",
              "1 if the monitor can use this server, else 0.",
              error -> error.isEmpty() ? 1 : 0));

  private final JobMetrics metrics = new JobMetrics();

  String of(Snapshot snapshot, long now) {
    // The figures of an open Job are wrong after a few seconds, but an ended Job stays as it was.
    List<MonitoredJob> open =
        snapshot.ledgerError().isEmpty()
            ? snapshot.jobs().stream().filter(MonitorMetrics::isOpen).toList()
            : List.of();
    List<JobFigures> others =
        Stream.of(
                open.stream().filter(job -> job.watched().isEmpty()),
                recentlyEnded(snapshot, now, /* withFailures= */ true),
                recentlyEnded(snapshot, now, /* withFailures= */ false))
            .flatMap(jobs -> jobs.map(MonitoredJob::figures))
            .toList();
    return metrics.text(open.stream().flatMap(job -> job.watched().stream()).toList(), others)
        + MetricFamily.text(
            SERVERS,
            "server",
            Map.of("ledger", snapshot.ledgerError(), "broker", snapshot.brokerError()));
  }

  /** A Job that has ended can still stand still, while it waits for a lost host or its onEnd. */
  private static boolean isOpen(MonitoredJob job) {
    return !job.ended() || job.standstill().isPresent();
  }

  private static Stream<MonitoredJob> recentlyEnded(
      Snapshot snapshot, long now, boolean withFailures) {
    return snapshot.jobs().stream()
        .filter(job -> !isOpen(job) && job.hasFailures() == withFailures)
        .filter(job -> now - job.changedAt() < KEPT_FOR.toMillis())
        .sorted(Comparator.comparingLong(MonitoredJob::changedAt).reversed())
        .limit(MAX_ENDED);
  }
}
