package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Keeps a cluster from removing pods whose work is still valid. */
final class EvictionProtection {

  /** Without these, Karpenter and the cluster autoscaler evict pods from nodes that look idle. */
  static final Map<String, String> ANNOTATIONS =
      Map.of(
          "karpenter.sh/do-not-disrupt",
          "true",
          "cluster-autoscaler.kubernetes.io/safe-to-evict",
          "false");

  private static final List<String> TAINTS_OF_A_LOST_NODE =
      List.of("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable");
  private static final String EVICTING_EFFECT = "NoExecute";

  /** How long Kubernetes leaves a pod on a lost node by default. */
  private static final Duration DEFAULT_TOLERANCE = Duration.ofMinutes(5);

  private EvictionProtection() {}

  /**
   * Protects a worker's pod from autoscalers, and lets it stay on a lost node for as long as its
   * leases can last. Whatever the template says about these matters is kept.
   */
  static void addTo(PodTemplateSpec worker, @Nullable Duration maxLease) {
    ANNOTATIONS.forEach(worker.getMetadata().getAnnotations()::putIfAbsent);
    if (maxLease == null || maxLease.compareTo(DEFAULT_TOLERANCE) <= 0) {
      return;
    }
    List<Toleration> tolerations = worker.getSpec().getTolerations();
    for (String taint : TAINTS_OF_A_LOST_NODE) {
      if (tolerations.stream()
          .noneMatch(given ->
              covers(given.getKey(), taint) && covers(given.getEffect(), EVICTING_EFFECT))) {
        tolerations.add(
            new Toleration(EVICTING_EFFECT, taint, "Exists", maxLease.toSeconds(), null));
      }
    }
  }

  /** In a toleration, an empty field matches every value. */
  private static boolean covers(@Nullable String field, String value) {
    return field == null || field.isEmpty() || field.equals(value);
  }
}
