package io.gleaner.faults.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Deploys the overlay "cron" beside existing servers, changed to run every minute and with slow
 * items.
 *
 * @param tag the tag of the images
 * @param folder the folder for the generated kustomization
 */
record CronOverlay(ClusterNamespace cluster, String tag, Path folder) {
  void apply() {
    Path source = Overlay.MANIFESTS.resolve("overlays").resolve("cron");
    String overlay =
        new Overlay(folder.resolve("cron"), source, tag)
            .write(
                cluster.namespace(),
                List.of("gleaner-coordinator"),
                """
                configMapGenerator:
                - name: gleaner-nightly
                  namespace: gleaner
                  behavior: merge
                  literals: ["worker-image=gleaner-worker:%s"]
                patches:
                - target: {kind: CronJob}
                  patch: |-
                    - {op: replace, path: /spec/schedule, value: "* * * * *"}
                    - {op: test, path: /spec/jobTemplate/spec/template/spec/containers/0/args/12, value: factor}
                    - {op: replace, path: /spec/jobTemplate/spec/template/spec/containers/0/args/12, value: sh}
                    - {op: replace, path: /spec/jobTemplate/spec/template/spec/containers/0/args/13, value: -c}
                    - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: "sleep 0.3; factor {}"}
                """
                    .formatted(tag));
    cluster.apply(overlay);
  }

  /** Returns the name of the Job that the CronJob has created, or empty if there is none yet. */
  Optional<String> job() {
    return cluster.get("jobs").stream()
        .filter(job -> owner(job).equals("CronJob"))
        .map(job -> job.at("/metadata/name").asText())
        .findFirst();
  }

  /** Suspends the CronJob, so that it creates no more Jobs. */
  void suspend() {
    cluster.kubectl("patch", "cronjob", "gleaner-nightly", "-p", "{\"spec\":{\"suspend\":true}}");
  }

  private static String owner(JsonNode object) {
    return object.at("/metadata/ownerReferences/0/kind").asText();
  }
}
