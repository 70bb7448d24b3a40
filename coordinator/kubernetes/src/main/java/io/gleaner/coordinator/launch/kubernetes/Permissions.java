package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** What this program does in a cluster, and whether the caller may. */
final class Permissions {
  /** As in k8s-manifests/launcher-rbac.yaml. */
  static final List<Permission> NEEDED =
      List.of(
          new Permission("batch", "jobs", "get"),
          new Permission("batch", "jobs", "list"),
          new Permission("batch", "jobs", "create"),
          new Permission("batch", "jobs", "patch"),
          new Permission("batch", "jobs", "delete"),
          new Permission("", "secrets", "create"),
          new Permission("", "secrets", "patch"),
          new Permission("", "pods", "list"),
          new Permission("", "events", "list"));

  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

  private static final String REVIEW =
      """
      apiVersion: authorization.k8s.io/v1
      kind: SelfSubjectAccessReview
      spec:
        resourceAttributes: {namespace: "%s", group: "%s", resource: "%s", verb: "%s"}
      """;

  record Permission(String group, String resource, String verb) {
    @Override
    public String toString() {
      return verb + " " + resource + (group.isEmpty() ? "" : "." + group);
    }
  }

  /** Those that the caller has not, as far as the cluster tells: {@code create jobs.batch, ...}. */
  static String missing(KubernetesClient client) {
    try {
      return NEEDED.stream()
          .filter(right -> !allowed(client, right))
          .map(Permission::toString)
          .collect(Collectors.joining(", "));
    } catch (KubernetesClientException e) {
      if (e.getCode() != 403) {
        throw e;
      }
      // Where nobody may ask, the calls themselves will tell.
      return "";
    }
  }

  private static boolean allowed(KubernetesClient client, Permission right) {
    Map<?, ?> review =
        Serialization.unmarshal(
            REVIEW.formatted(client.getNamespace(), right.group(), right.resource(), right.verb()),
            Map.class);
    String answer = client.raw(REVIEWS, "POST", review);
    Map<?, ?> told = client.getKubernetesSerialization().unmarshal(answer, Map.class);
    return told.get("status") instanceof Map<?, ?> status
        && Objects.equals(status.get("allowed"), true);
  }
}
