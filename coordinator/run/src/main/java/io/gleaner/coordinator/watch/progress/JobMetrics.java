package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import io.gleaner.metrics.MetricFamily;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Renders the metrics of Jobs for Prometheus. It remembers earlier scrapes, to work out waiting
 * times.
 */
public final class JobMetrics {
  private final Map<String, WaitingTime> waiting = new HashMap<>();

  /** Renders all metrics of these Jobs. */
  public String text(Collection<WatchedJob> jobs) {
    return text(jobs, List.of());
  }

  /** Renders all metrics of {@code jobs}, and those metrics of {@code others} that figures give. */
  public synchronized String text(Collection<WatchedJob> jobs, Collection<JobFigures> others) {
    waiting
        .keySet()
        .retainAll(jobs.stream().map(it -> it.summary().uid()).collect(Collectors.toSet()));
    Map<String, JobSnapshot> byName = new HashMap<>();
    Map<String, Cause> causes = new HashMap<>();
    for (WatchedJob job : jobs) {
      byName.put(job.summary().job(), job.summary());
      job.standstill().ifPresent(it -> causes.put(job.summary().job(), it.cause()));
    }
    List<MetricFamily<JobSnapshot>> families = new ArrayList<>(families());
    families.add(standstill(causes));
    Map<String, JobFigures> figures = new HashMap<>();
    others.forEach(job -> figures.put(job.name(), job));
    byName.forEach((name, job) -> figures.put(name, JobFigures.of(job)));
    return MetricFamily.text(familiesOfFigures(byName), "job_name", figures)
        + MetricFamily.text(families, "job_name", byName);
  }

  private static List<MetricFamily<JobFigures>> familiesOfFigures(
      Map<String, JobSnapshot> summaries) {
    Map<String, ToDoubleFunction<JobFigures>> phases = new HashMap<>();
    for (Phase phase : Phase.values()) {
      phases.put(phase.text(), job -> job.phase() == phase ? 1 : 0);
    }
    return List.of(
        new MetricFamily<>(
            "gleaner_job_phase", "1 for the Job's phase, and 0 for the others.", "phase", phases),
        new MetricFamily<>(
            "gleaner_job_cancelled",
            "1 if the Job has failed because it was cancelled, else 0.",
            job -> job.cancelled() ? 1 : 0),
        new MetricFamily<>(
            "gleaner_job_end_timestamp_seconds",
            "When the Job ended, in seconds since the epoch; absent until then.",
            job -> job.endedAt() == 0 ? Double.NaN : job.endedAt() / 1_000.0),
        new MetricFamily<>(
            "gleaner_job_items_open",
            "Items that are waiting or running.",
            job -> openItems(job, summaries.get(job.name()))),
        new MetricFamily<>(
            "gleaner_job_items",
            "The number of items; absent until the Job is sealed.",
            job -> job.total() < 0 ? Double.NaN : job.total()),
        new MetricFamily<>(
            "gleaner_job_items_done_total", "Items that are done.", JobFigures::done),
        new MetricFamily<>(
            "gleaner_job_items_failed",
            "Items that failed for good; fewer after a retry.",
            JobFigures::failed));
  }

  private static long openItems(JobFigures job, @Nullable JobSnapshot summary) {
    if (summary != null) {
      return summary.waiting() + summary.running();
    }
    return job.phase().terminal() ? 0 : Math.max(0, job.total() - job.done() - job.failed());
  }

  private static MetricFamily<JobSnapshot> standstill(Map<String, Cause> causes) {
    Map<String, ToDoubleFunction<JobSnapshot>> values = new HashMap<>();
    for (Cause cause : Cause.values()) {
      values.put(cause.word(), job -> causes.get(job.job()) == cause ? 1 : 0);
    }
    return new MetricFamily<>(
        "gleaner_job_standstill",
        "1 while the Job stands still for this cause, else 0.",
        "cause",
        values);
  }

  /** Builds the metric families on demand, because most runs are never scraped. */
  private List<MetricFamily<JobSnapshot>> families() {
    return List.of(
        new MetricFamily<>(
            "gleaner_job_oldest_item_age_seconds",
            "How long the next item to start has been waiting.",
            job -> waiting.computeIfAbsent(job.uid(), first -> new WaitingTime()).seconds(job)),
        new MetricFamily<>(
            "gleaner_job_items_running", "Items that workers run now.", JobSnapshot::running),
        new MetricFamily<>(
            "gleaner_job_attempts_failed_total",
            "Attempts that failed, or were lost, and are followed by another.",
            JobSnapshot::retries),
        new MetricFamily<>(
            "gleaner_job_workers",
            "Workers that have sent a heartbeat within the last lease.",
            job -> job.workers().stream().filter(job::isLive).count()),
        new MetricFamily<>(
            "gleaner_job_suspended",
            "1 while the Job is suspended, else 0.",
            job -> job.view().suspended() ? 1 : 0),
        new MetricFamily<>(
            "gleaner_job_results_waiting_bytes",
            "Bytes of output waiting to be collected; workers pause above --max-waiting-results.",
            JobSnapshot::waitingResultBytes));
  }

  /**
   * Estimates how long a Job's next item has waited. The ledger does not record when an item
   * arrived, but items start in order, so it is enough to know when the Job had how many items.
   */
  private static final class WaitingTime {
    private static final int MAX_COUNT = 1_000;

    /** Maps a number of items to the estimated time at which the last of them arrived. */
    private final TreeMap<Long, Long> filled = new TreeMap<>();

    private long lookedAt;

    double seconds(JobSnapshot job) {
      long since = lookedAt == 0 ? job.openedAt() : lookedAt;
      lookedAt = job.now();
      if (filled.isEmpty() || filled.lastKey() < job.filled()) {
        // When the map is full, new items take over the time of its last entry.
        long at = filled.size() < MAX_COUNT ? since : filled.pollLastEntry().getValue();
        filled.put(job.filled(), at);
      }
      long started = job.done() + job.failed() + job.running();
      // The last entry is kept, because failed items may be retried.
      filled.headMap(Math.min(started + 1, filled.lastKey())).clear();
      Map.Entry<Long, Long> next = filled.higherEntry(started);
      return next == null ? 0 : (job.now() - next.getValue()) / 1_000.0;
    }
  }
}
