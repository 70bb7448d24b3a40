package io.gleaner.worker.cli;

import io.gleaner.ledger.WorkerInfo;
import io.gleaner.metrics.MetricFamily;
import java.util.List;
import java.util.Map;

/**
 * A worker's Prometheus metrics. {@code failed} is the number of items that it has committed as
 * dead letters.
 */
record WorkerMetrics(WorkerInfo info, long failed) {
  private static final List<MetricFamily<WorkerMetrics>> FAMILIES =
      List.of(
          new MetricFamily<>(
              "gleaner_worker_items_running",
              "Number of items that the worker is running.",
              of -> of.info.running()),
          new MetricFamily<>(
              "gleaner_worker_slots",
              "Number of items that the worker can run at once.",
              of -> of.info.slots()),
          new MetricFamily<>(
              "gleaner_worker_items_done_total",
              "Number of items that the worker has completed.",
              of -> of.info.done()),
          new MetricFamily<>(
              "gleaner_worker_items_failed_total",
              "Number of items that failed permanently on this worker.",
              WorkerMetrics::failed));

  String text() {
    return MetricFamily.text(FAMILIES, "worker", Map.of(info.id(), this));
  }
}
