package io.gleaner.coordinator.applied.container;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.objects.ConfigData;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.VariableReferences;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the environment variables for one run of a worker, in the kubelet's order: envFrom, then
 * env.
 */
public final class ContainerEnvironment {
  /**
   * The maximum length of one {@code NAME=value} entry. Linux refuses to start a program with a
   * longer one (MAX_ARG_STRLEN).
   */
  private static final int MAX_VARIABLE_BYTES = 128 * 1024 - 1;

  private final StoredObject job;
  private final WorkerRecord worker;
  private final ObjectStore store;
  private final Map<ObjectKey, Optional<StoredObject>> sources = new HashMap<>();
  private final Map<String, String> variables = new LinkedHashMap<>();

  private ContainerEnvironment(StoredObject job, WorkerRecord worker, ObjectStore store) {
    this.job = job;
    this.worker = worker;
    this.store = store;
  }

  /**
   * Returns the variables that the Job's container defines for this worker, with the values that
   * the ConfigMaps and Secrets have now.
   *
   * @throws ContainerConfigException if a required object or key is missing, or a value is unusable
   */
  public static Map<String, String> resolve(
      StoredObject job, WorkerRecord worker, ObjectStore store) {
    ContainerEnvironment environment = new ContainerEnvironment(job, worker, store);
    job.container().path("envFrom").forEach(environment::addAll);
    Integer index = worker.place().index();
    if (index != null) {
      environment.variables.put("JOB_COMPLETION_INDEX", index.toString());
    }
    job.container().path("env").forEach(environment::add);
    return environment.variables;
  }

  /** Returns the ConfigMaps and Secrets without which this container cannot start. */
  public static Set<ObjectKey> requiredObjects(JsonNode container) {
    Set<ObjectKey> keys = new LinkedHashSet<>();
    Stream.concat(
            container.path("envFrom").valueStream(),
            container.path("env").valueStream().map(variable -> variable.path("valueFrom")))
        .flatMap(source -> Reference.in(source).stream())
        .filter(reference -> !reference.optional())
        .forEach(reference -> keys.add(reference.object()));
    return keys;
  }

  private void addAll(JsonNode source) {
    Reference reference = Reference.in(source).orElseThrow();
    String prefix = source.path("prefix").asText("");
    entries(reference).forEach((key, value) -> put(prefix + key, value, reference.describe(key)));
  }

  private void add(JsonNode variable) {
    String name = variable.path("name").asText();
    JsonNode source = variable.path("valueFrom");
    if (source.isEmpty()) {
      variables.put(name, VariableReferences.expand(variable.path("value").asText(""), variables));
    } else if (source.has("fieldRef")) {
      variables.put(name, PodFields.value(source.at("/fieldRef/fieldPath").asText(), job, worker));
    } else if (source.has("resourceFieldRef")) {
      variables.put(name, ResourceFields.value(source.get("resourceFieldRef"), job.container()));
    } else {
      addKey(name, Reference.in(source).orElseThrow());
    }
  }

  private void addKey(String name, Reference reference) {
    byte[] value = entries(reference).get(reference.key());
    if (value != null) {
      put(name, value, reference.describe(reference.key()));
    } else if (!reference.optional()) {
      throw new ContainerConfigException("couldn't find " + reference.describe(reference.key()));
    }
  }

  private Map<String, byte[]> entries(Reference reference) {
    ObjectKey key = reference.object();
    Optional<StoredObject> named = sources.computeIfAbsent(key, store::get);
    Optional<StoredObject> found = named.filter(it -> !it.namespace().differsFrom(job.namespace()));
    if (found.isEmpty() && !reference.optional()) {
      String elsewhere =
          named
              .map(it -> " in namespace %s, only in %s".formatted(job.namespace(), it.namespace()))
              .orElse("");
      throw new ContainerConfigException(
          "%s \"%s\" not found%s".formatted(key.kind().singular(), key.name(), elsewhere));
    }
    return found.map(ConfigData::data).orElse(Map.of());
  }

  private void put(String name, byte[] value, String origin) {
    if (name.length() + 1 + value.length > MAX_VARIABLE_BYTES) {
      throw new ContainerConfigException(
          origin + " is too large for an environment variable (128 KiB)");
    }
    Optional<String> text = ConfigData.text(value).filter(it -> it.indexOf(0) < 0);
    if (text.isEmpty()) {
      throw new ContainerConfigException(
          origin + " holds binary data, but an environment variable must be UTF-8 text");
    }
    variables.put(name, text.get());
  }

  /** A reference to a ConfigMap or a Secret. The key is empty under {@code envFrom}. */
  private record Reference(ObjectKey object, String key, boolean optional) {
    static Optional<Reference> in(JsonNode source) {
      return Stream.of("configMapRef", "configMapKeyRef", "secretRef", "secretKeyRef")
          .filter(source::has)
          .findFirst()
          .map(field ->
              of(field.startsWith("secret") ? Kind.SECRET : Kind.CONFIG_MAP, source.get(field)));
    }

    private static Reference of(Kind kind, JsonNode json) {
      return new Reference(
          new ObjectKey(kind, json.path("name").asText()),
          json.path("key").asText(),
          json.path("optional").asBoolean());
    }

    String describe(String entry) {
      return "key %s in %s %s".formatted(entry, object.kind().text(), object.name());
    }
  }
}
