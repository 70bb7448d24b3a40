package io.gleaner.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * A Prometheus metric about objects of type {@code T}. It is a counter if its name ends in {@code
 * _total}, and otherwise a gauge. A gauge leaves out objects whose value is NaN.
 *
 * <p>The public signatures avoid the types of the Prometheus client library, so that the library is
 * not loaded until metrics are requested.
 *
 * @param extraLabel the name of a label that gives each object several values, or an empty text
 * @param values how to compute the metric for each value of that label
 */
public record MetricFamily<T>(
    String name, String help, String extraLabel, Map<String, ToDoubleFunction<T>> values) {
  /** Creates a metric with one value for each object. */
  public MetricFamily(String name, String help, ToDoubleFunction<T> value) {
    this(name, help, "", Map.of("", value));
  }

  /**
   * Renders the metrics of all the objects in the Prometheus text format. Each object's key in the
   * map becomes the value of {@code label}.
   */
  public static <T> String text(
      List<MetricFamily<T>> families, String label, Map<String, T> sources) {
    List<MetricSnapshot> all = families.stream().map(one -> one.snapshot(label, sources)).toList();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(text, new MetricSnapshots(all));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  private MetricSnapshot snapshot(String label, Map<String, T> sources) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    boolean isCounter = name.endsWith("_total");
    for (Map.Entry<String, T> source : sources.entrySet()) {
      Labels own = Labels.of(label, source.getKey());
      values.forEach((extra, value) -> {
        Labels labels = extraLabel.isEmpty() ? own : own.add(extraLabel, extra);
        double sample = value.applyAsDouble(source.getValue());
        if (isCounter) {
          counter.dataPoint(new CounterDataPointSnapshot(sample, labels, null, 0));
        } else if (!Double.isNaN(sample)) {
          gauge.dataPoint(new GaugeDataPointSnapshot(sample, labels, null));
        }
      });
    }
    return isCounter ? counter.build() : gauge.build();
  }
}
