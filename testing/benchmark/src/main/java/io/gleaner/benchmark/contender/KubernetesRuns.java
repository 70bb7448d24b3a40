package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.InstalledPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs short items in a cluster, beside Indexed Jobs. */
record KubernetesRuns(Site site) {
  private static final int PODS = 4;

  /** With n pods, each pod starts a process for every nth item, beginning at its own index. */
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
              command: [sh, -c, 'seq "$JOB_COMPLETION_INDEX" %s %s | xargs -n 1 echo']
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

  List<Workload> all() throws IOException {
    int items = site.size(100);
    Contender split =
        indexedJob(
            "an Indexed Job that splits the list among %s pods".formatted(PODS), items, PODS);
    return List.of(
        Workload.of(
            items,
            "× `echo` in an image without Gleaner, %s pods at once".formatted(PODS),
            site.gleaners(
                missingCluster(), each -> timeGleaner(each, site.kubernetesPlainImage(), items)),
            indexedJob("an Indexed Job with one pod for each item", items, items),
            split),
        Workload.of(
            items,
            "× `echo` in Gleaner's worker image, %s pods at once".formatted(PODS),
            site.gleaners(
                missingCluster(),
                each -> timeGleaner(each, site.kubernetesImage().orElseThrow(), items)),
            split));
  }

  /** Returns a sentence that names the images, or nothing if they are not given. */
  Optional<String> images() {
    return site.kubernetesImage()
        .map(image -> "The images are %s and %s".formatted(site.kubernetesPlainImage(), image));
  }

  private Timing timeGleaner(Checkout checkout, String image, int items)
      throws IOException, InterruptedException {
    String line =
        "seq 0 %s | \"$GLEANER_PROGRAM\" run --on kubernetes --image '%s' -p %s -- echo"
            .formatted(items - 1, image, PODS);
    return script(items, line).timeToLine(items, site, checkout);
  }

  private Contender indexedJob(String name, int items, int completions) throws IOException {
    Path manifest = site.folder().resolve("indexed-job-" + completions + ".yaml");
    Files.writeString(
        manifest,
        INDEXED_JOB.formatted(
            completions, PODS, site.kubernetesPlainImage(), completions, items - 1));
    Script script = script(items, RUN_INDEXED_JOB.formatted(manifest.getFileName()));
    return new Contender(
        name,
        missingCluster().or(() -> InstalledPrograms.missing("kubectl")),
        () -> script.timeToLine(items, site, site.current()));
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
