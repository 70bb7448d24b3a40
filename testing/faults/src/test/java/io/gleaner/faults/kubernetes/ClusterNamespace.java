package io.gleaner.faults.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs kubectl in one namespace of the cluster. */
record ClusterNamespace(String namespace) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Returns why no cluster can be used, or empty if one can. */
  static Optional<String> missing() {
    if (System.getenv().getOrDefault("KUBECONFIG", "").isEmpty()) {
      return Optional.of("KUBECONFIG names no cluster");
    }
    if (!Programs.works("docker", "info")) {
      return Optional.of("no Docker engine answers, which builds the images");
    }
    return Programs.works("kubectl", "get", "namespaces", "--request-timeout=20s")
        ? Optional.empty()
        : Optional.of("kubectl reaches no cluster");
  }

  /** Runs kubectl in the namespace, and returns its outcome even if it fails. */
  Programs.Ended tried(String input, String... words) {
    List<String> command = new ArrayList<>(List.of("kubectl", "--namespace=" + namespace));
    command.addAll(List.of(words));
    return Programs.run(input, command);
  }

  /** Runs kubectl, which must succeed, and returns its output. */
  String kubectl(String... words) {
    return tried("", words).orThrow();
  }

  /** Runs {@code kubectl get} and returns the listed objects. */
  List<JsonNode> get(String... words) {
    List<String> command = new ArrayList<>(List.of("get", "-o", "json"));
    command.addAll(List.of(words));
    List<JsonNode> items = new ArrayList<>();
    json(kubectl(command.toArray(String[]::new))).path("items").forEach(items::add);
    return items;
  }

  /** Returns true if the Job has this condition with the status True. */
  boolean hasCondition(String job, String condition) {
    String status = kubectl("get", "job", job, "-o", "json");
    for (JsonNode each : json(status).at("/status/conditions")) {
      if (each.path("type").asText().equals(condition)
          && each.path("status").asText().equals("True")) {
        return true;
      }
    }
    return false;
  }

  /** Applies a folder's kustomization. */
  void apply(String folder) {
    kubectl("apply", "-k", folder);
  }

  /** Requests a pod's eviction, as {@code kubectl drain} does for each pod of a node. */
  void evict(String pod) {
    String eviction =
        "{\"apiVersion\":\"%s\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\"}}"
            .formatted("policy/v1", pod, namespace);
    String path = "/api/v1/namespaces/%s/pods/%s/eviction".formatted(namespace, pod);
    tried(eviction, "create", "--raw", path, "-f", "-").orThrow();
  }

  static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (IOException e) {
      throw new IllegalStateException(text, e);
    }
  }
}
