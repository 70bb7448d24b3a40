package io.gleaner.coordinator.report;

import io.gleaner.ledger.JobSummary;
import io.gleaner.metrics.MetricFamily;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Jobs as Prometheus sees them. Each look is compared with the ones before. */
public final class JobMetrics {
  private final Map<String, WaitingTime> waiting = new HashMap<>();

  public synchronized String text(Collection<JobSummary> jobs) {
    waiting.keySet().retainAll(jobs.stream().map(JobSummary::uid).collect(Collectors.toSet()));
    Map<String, JobSummary> byName = new HashMap<>();
    jobs.forEach(job -> byName.put(job.job(), job));
    return MetricFamily.text(families(), "job_name", byName);
  }

  /** Made when asked for: most runs never are. */
  private List<MetricFamily<JobSummary>> families() {
    return List.of(
        new MetricFamily<>(
            "gleaner_job_items_open",
            "Items that have neither been done nor failed for good.",
            job -> job.waiting() + job.running()),
        new MetricFamily<>(
            "gleaner_job_oldest_item_age_seconds",
            "How long the item that is next has waited, as items start in their order.",
            job -> waiting.computeIfAbsent(job.uid(), first -> new WaitingTime()).seconds(job)),
        new MetricFamily<>(
            "gleaner_job_items_running", "Items that workers run now.", JobSummary::running),
        new MetricFamily<>(
            "gleaner_job_items",
            "All items; missing as long as more may come.",
            job -> job.total() < 0 ? Double.NaN : job.total()),
        new MetricFamily<>(
            "gleaner_job_items_done_total", "Items that are done.", JobSummary::done),
        new MetricFamily<>(
            "gleaner_job_items_failed",
            "Items that failed for good; fewer after a retry.",
            JobSummary::failed),
        new MetricFamily<>(
            "gleaner_job_attempts_failed_total",
            "Attempts that failed, or were lost, and are followed by another.",
            JobSummary::retries),
        new MetricFamily<>(
            "gleaner_job_workers",
            "Workers that were heard of within a lease time.",
            job -> job.workers().stream().filter(job::isLive).count()),
        new MetricFamily<>(
            "gleaner_job_suspended",
            "1 while it is suspended.",
            job -> job.view().suspended() ? 1 : 0),
        new MetricFamily<>(
            "gleaner_job_results_waiting_bytes",
            "Output that waits to be collected; workers pause when it is too much.",
            JobSummary::waitingResultBytes));
  }

  /**
   * How long a Job's next item has waited. The ledger does not keep when an item came; but items
   * start in their order, so it is enough to know when there were how many of them.
   */
  private static final class WaitingTime {
    private static final int MOST = 1_000;

    /** By how many items there were: when the last of them came, at the latest. */
    private final TreeMap<Long, Long> filled = new TreeMap<>();

    private long lookedAt;

    double seconds(JobSummary job) {
      long since = lookedAt == 0 ? job.openedAt() : lookedAt;
      lookedAt = job.now();
      if (filled.isEmpty() || filled.lastKey() < job.filled()) {
        // Where there are too many, the later ones count as long as the one before.
        long at = filled.size() < MOST ? since : filled.pollLastEntry().getValue();
        filled.put(job.filled(), at);
      }
      long started = job.done() + job.failed() + job.running();
      // The last one stays: items may be put back.
      filled.headMap(Math.min(started + 1, filled.lastKey())).clear();
      Map.Entry<Long, Long> next = filled.higherEntry(started);
      return next == null ? 0 : (job.now() - next.getValue()) / 1_000.0;
    }
  }
}
