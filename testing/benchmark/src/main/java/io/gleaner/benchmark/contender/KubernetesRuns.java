package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs short items in a cluster, beside an Indexed Job that starts a pod for each item. */
record KubernetesRuns(Site site) {
  private static final int PODS = 4;

  private static final String INDEXED_JOB =
      """
      apiVersion: batch/v1
      kind: Job
      metadata:
        generateName: gleaner-bench-
      spec:
        completionMode: Indexed
        completions: %s
        parallelism: %s
        template:
          spec:
            restartPolicy: Never
            containers:
            - name: item
              image: '%s'
              imagePullPolicy: IfNotPresent
              command: [sh, -c, 'echo "$JOB_COMPLETION_INDEX"']
      """;

  /** The braces let the caller redirect the output of all commands. */
  private static final String RUN_INDEXED_JOB =
      """
      {
        set -e
        job=$(kubectl create -f %s -o name)
        trap 'kubectl delete --cascade=foreground "$job" >&2' EXIT
        trap 'exit 1' INT TERM
        kubectl wait --for=condition=Complete --timeout=15m "$job" >&2
        kubectl logs --tail=-1 --selector "job-name=${job#*/}"
      }\
      """;

  Workload workload() throws IOException {
    int items = site.size(100);
    String image = site.kubernetesImage().orElse("");
    Path manifest = site.folder().resolve("indexed-job.yaml");
    Files.writeString(manifest, INDEXED_JOB.formatted(items, PODS, image));
    String gleaner =
        "seq 0 %s | \"$GLEANER_PROGRAM\" run --on kubernetes --image '%s' -p %s -- echo"
            .formatted(items - 1, image, PODS);
    Optional<String> missing = missingCluster();
    return Workload.of(
        items,
        "× `echo`, %s pods at once".formatted(PODS),
        site.gleaners(missing, each -> script(items, gleaner).timeToLine(items, site, each)),
        new Contender(
            "Indexed Job",
            missing.or(() -> InstalledPrograms.missing("kubectl")),
            () ->
                script(items, RUN_INDEXED_JOB.formatted(manifest.getFileName()))
                    .timeToLine(items, site, site.current())));
  }

  /** Requires KUBECONFIG, so that no benchmark runs in the user's default cluster by accident. */
  private Optional<String> missingCluster() {
    if (System.getenv().getOrDefault("KUBECONFIG", "").isEmpty()) {
      return Optional.of("KUBECONFIG is not set");
    }
    return site.kubernetesImage().isEmpty()
        ? Optional.of("--kubernetes-image is not given")
        : Optional.empty();
  }

  private static Script script(int items, String line) {
    return new Script(
        line, Script.NO_INPUT, IntStream.range(0, items).mapToObj(Integer::toString).toList());
  }
}
