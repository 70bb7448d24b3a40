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
 * A Prometheus metric that has one value for each object of type {@code T}. It is a counter if its
 * name ends in {@code _total}, and otherwise a gauge. A gauge leaves out objects whose value is
 * NaN.
 *
 * <p>The public signatures avoid the types of the Prometheus client library, so that the library is
 * not loaded until metrics are requested.
 */
public record MetricFamily<T>(String name, String help, ToDoubleFunction<T> value) {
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
    sources.forEach(
        (key, source) -> {
          double sample = value.applyAsDouble(source);
          if (isCounter) {
            counter.dataPoint(new CounterDataPointSnapshot(sample, Labels.of(label, key), null, 0));
          } else if (!Double.isNaN(sample)) {
            gauge.dataPoint(new GaugeDataPointSnapshot(sample, Labels.of(label, key), null));
          }
        });
    return isCounter ? counter.build() : gauge.build();
  }
}
