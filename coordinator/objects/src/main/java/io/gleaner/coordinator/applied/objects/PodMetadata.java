package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The labels and annotations that Kubernetes would give to a Job and to its pods. */
public final class PodMetadata {
  /** The key of both the label and the annotation that hold a pod's completion index. */
  public static final String COMPLETION_INDEX = "batch.kubernetes.io/job-completion-index";

  private PodMetadata() {}

  /**
   * Returns an object's labels. As in Kubernetes, a Job without labels gets the labels of its pods.
   */
  public static Map<String, String> labels(StoredObject object) {
    Map<String, String> own = strings(object.manifest().at("/metadata/labels"));
    boolean isJob = object.key().kind() == Kind.JOB || object.key().kind() == Kind.WORK_QUEUE_JOB;
    return own.isEmpty() && isJob ? podLabels(object.asOwner(), object) : own;
  }

  /**
   * Returns a worker's labels. If its Job is gone, {@code job} is null and the pod template's
   * labels are left out.
   */
  public static Map<String, String> labels(WorkerRecord worker, @Nullable StoredObject job) {
    return withIndex(podLabels(worker.owner(), job), worker);
  }

  /** Returns a worker's annotations. */
  public static Map<String, String> annotations(WorkerRecord worker, StoredObject job) {
    return withIndex(strings(job.spec().at("/template/metadata/annotations")), worker);
  }

  private static Map<String, String> podLabels(Owner owner, @Nullable StoredObject job) {
    Map<String, String> labels =
        job == null ? new TreeMap<>() : strings(job.spec().at("/template/metadata/labels"));
    for (String prefix : List.of("", "batch.kubernetes.io/")) {
      labels.putIfAbsent(prefix + "job-name", owner.key().name());
      labels.put(prefix + "controller-uid", owner.uid());
    }
    return labels;
  }

  private static Map<String, String> withIndex(Map<String, String> entries, WorkerRecord worker) {
    Integer index = worker.place().index();
    if (index != null) {
      entries.put(COMPLETION_INDEX, index.toString());
    }
    return entries;
  }

  private static Map<String, String> strings(JsonNode object) {
    Map<String, String> strings = new TreeMap<>();
    object.properties().forEach(field -> strings.put(field.getKey(), field.getValue().asText()));
    return strings;
  }
}
