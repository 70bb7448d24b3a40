package io.gleaner.coordinator.applied.container;

import io.gleaner.coordinator.applied.objects.PodMetadata;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The fields of a pod that {@code valueFrom.fieldRef} can name, and their values for a worker. */
public final class PodFields {
  private static final String LOOPBACK = "127.0.0.1";
  private static final Pattern ENTRY = Pattern.compile("metadata\\.(labels|annotations)\\['(.+)']");

  private static final Map<String, BiFunction<StoredObject, WorkerRecord, String>> FIELDS =
      new TreeMap<>(
          Map.of(
              "metadata.name", (job, worker) -> worker.name(),
              "metadata.namespace",
                  (job, worker) -> job.manifest().at("/metadata/namespace").asText("default"),
              "metadata.uid", (job, worker) -> worker.uid(),
              "spec.nodeName", (job, worker) -> worker.node(),
              "spec.serviceAccountName",
                  (job, worker) ->
                      job.spec().at("/template/spec/serviceAccountName").asText("default"),
              "status.hostIP", (job, worker) -> LOOPBACK,
              "status.hostIPs", (job, worker) -> LOOPBACK,
              "status.podIP", (job, worker) -> LOOPBACK,
              "status.podIPs", (job, worker) -> LOOPBACK));

  private PodFields() {}

  /** Returns whether a variable can take its value from this field. */
  public static boolean isSupported(String path) {
    return FIELDS.containsKey(path) || ENTRY.matcher(path).matches();
  }

  /** Lists the supported fields, for an error message. */
  public static String supported() {
    return String.join(", ", FIELDS.keySet())
        + ", metadata.labels['KEY'] or metadata.annotations['KEY']";
  }

  /** Returns the value of a supported field. A missing label or annotation is the empty string. */
  static String value(String path, StoredObject job, WorkerRecord worker) {
    Matcher entry = ENTRY.matcher(path);
    if (!entry.matches()) {
      return Objects.requireNonNull(FIELDS.get(path), path).apply(job, worker);
    }
    Map<String, String> entries =
        entry.group(1).equals("labels")
            ? PodMetadata.labels(worker, job)
            : PodMetadata.annotations(worker, job);
    return entries.getOrDefault(entry.group(2), "");
  }
}
