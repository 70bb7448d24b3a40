package io.gleaner.faults.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The overlay cron beside servers that are there, due every minute and not every night, and slow.
 *
 * @param tag of the images
 * @param folder for an overlay on top
 */
record CronOverlay(ClusterNamespace cluster, String tag, Path folder) {
  /** Applies the overlay. */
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

  /** The name of the Job that the CronJob has made; empty before. */
  Optional<String> job() {
    return cluster.get("jobs").stream()
        .filter(job -> owner(job).equals("CronJob"))
        .map(job -> job.at("/metadata/name").asText())
        .findFirst();
  }

  /** No more Jobs. */
  void suspend() {
    cluster.kubectl("patch", "cronjob", "gleaner-nightly", "-p", "{\"spec\":{\"suspend\":true}}");
  }

  private static String owner(JsonNode object) {
    return object.at("/metadata/ownerReferences/0/kind").asText();
  }
}
