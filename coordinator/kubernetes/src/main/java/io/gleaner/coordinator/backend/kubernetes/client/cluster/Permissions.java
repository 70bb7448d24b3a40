package io.gleaner.coordinator.backend.kubernetes.client.cluster;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Lists the RBAC permissions that Gleaner needs in a cluster, and checks whether the user has them.
 */
public final class Permissions {
  /** The required permissions, which k8s-manifests/setup/launcher-rbac.yaml grants. */
  public static final List<Permission> NEEDED =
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

  /** The optional permissions with which {@code Admission} fits pods to the namespace. */
  static final List<Permission> FOR_LIMITS =
      List.of(
          new Permission("", "limitranges", "list"), new Permission("", "resourcequotas", "list"));

  /** The optional permission with which {@link TerminationWatch} sees how deleted pods end. */
  static final List<Permission> FOR_WATCH = List.of(new Permission("", "pods", "watch"));

  /** The further permissions for a Redis in the namespace that this machine can reach. */
  public static final List<Permission> FOR_SERVER =
      List.of(
          new Permission("apps", "statefulsets", "get"),
          new Permission("apps", "statefulsets", "create"),
          new Permission("apps", "statefulsets", "patch"),
          new Permission("apps", "statefulsets", "delete"),
          new Permission("", "services", "create"),
          new Permission("", "services", "patch"),
          new Permission("", "pods/portforward", "get"),
          new Permission("", "pods/portforward", "create"));

  /** The further permissions for that server's volume. */
  public static final List<Permission> FOR_VOLUME =
      List.of(
          new Permission("", "persistentvolumeclaims", "get"),
          new Permission("", "persistentvolumeclaims", "create"));

  private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

  private static final String REVIEW =
      """
      apiVersion: authorization.k8s.io/v1
      kind: SelfSubjectAccessReview
      spec:
        resourceAttributes: {namespace: "%s", group: "%s", resource: "%s", subresource: "%s", verb: "%s"}
      """;

  public record Permission(String group, String resource, String verb) {
    @Override
    public String toString() {
      return verb + " " + resource + (group.isEmpty() ? "" : "." + group);
    }
  }

  /**
   * Returns the permissions that the user lacks, as in {@code create jobs.batch, list pods}.
   * Returns an empty string if none is missing or the cluster forbids the check.
   */
  public static String missing(KubernetesClient client, List<Permission> needed) {
    try {
      return needed.stream()
          .filter(permission -> !allowed(client, permission))
          .map(Permission::toString)
          .collect(Collectors.joining(", "));
    } catch (KubernetesClientException e) {
      if (e.getCode() != 403) {
        throw e;
      }
      // The check itself is forbidden. The real requests will reveal any missing permission.
      return "";
    }
  }

  private static boolean allowed(KubernetesClient client, Permission permission) {
    String[] resource = permission.resource().split("/", 2);
    Map<?, ?> review =
        Serialization.unmarshal(
            REVIEW.formatted(
                client.getNamespace(),
                permission.group(),
                resource[0],
                resource.length > 1 ? resource[1] : "",
                permission.verb()),
            Map.class);
    String answer = client.raw(REVIEWS, "POST", review);
    Map<?, ?> response = client.getKubernetesSerialization().unmarshal(answer, Map.class);
    return response.get("status") instanceof Map<?, ?> status
        && Objects.equals(status.get("allowed"), true);
  }
}
