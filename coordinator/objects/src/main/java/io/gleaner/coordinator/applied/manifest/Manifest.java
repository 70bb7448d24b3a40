package io.gleaner.coordinator.applied.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.Namespace;
import io.gleaner.coordinator.applied.objects.ObjectKey;

/**
 * One validated object from a manifest file.
 *
 * @param document what the author wrote, without defaults. Its fields are sorted by name, so equal
 *     documents serialize to equal text. Callers must not modify it.
 */
public record Manifest(ObjectKey key, ObjectNode document) {
  public Namespace namespace() {
    return Namespace.of(document);
  }

  /** Returns a copy of the spec, which the caller may modify. */
  public ObjectNode spec() {
    return document.path("spec").deepCopy();
  }

  /** Returns the container of the pod template, or a missing node for a ConfigMap or Secret. */
  public JsonNode container() {
    return pod().at("/containers/0");
  }

  /** Returns the spec of the pod template, or a missing node for a ConfigMap or Secret. */
  public JsonNode pod() {
    String job = key.kind() == Kind.CRON_JOB ? "/spec/jobTemplate" : "";
    return document.at(job + "/spec/template/spec");
  }

  /** Returns a copy of this manifest with the given spec. */
  public Manifest withSpec(ObjectNode other) {
    ObjectNode changed = document.deepCopy();
    changed.set("spec", other);
    return new Manifest(key, changed);
  }
}
