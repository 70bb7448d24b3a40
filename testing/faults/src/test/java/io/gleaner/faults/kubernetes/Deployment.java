package io.gleaner.faults.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Deploys k8s-manifests into a namespace, and runs different Jobs there one after another. */
final class Deployment implements AutoCloseable {
  private static final String WORKERS = "app.kubernetes.io/component=worker";

  private final ClusterNamespace cluster;
  private final String tag;
  private final Path folder;
  private final LocalVolumes volumes;

  Deployment(ClusterNamespace cluster, String tag, Path folder) {
    this.cluster = cluster;
    this.tag = tag;
    this.folder = folder;
    this.volumes = new LocalVolumes(cluster, folder.resolve("volumes"));
  }

  ClusterNamespace cluster() {
    return cluster;
  }

  /** Creates the namespace, the volumes and the passwords. */
  void prepare() {
    cluster.kubectl("create", "namespace", cluster.namespace());
    volumes.make();
    String script = Overlay.MANIFESTS.resolve("new-secrets").toString();
    String secrets = Programs.run("", List.of(script, cluster.namespace())).orThrow();
    cluster.tried(secrets, "create", "-f", "-").orThrow();
  }

  /** Deletes the previous run's Jobs, and applies the manifests with this run's settings. */
  void apply(String job, String fillOption, List<String> handler, int backoffLimit) {
    apply(job, fillOption, handler, backoffLimit, "");
  }

  /** Applies the manifests with the component any-image, one item, and the image of Perl. */
  void applyInPerlImage(String job, String fillOption, List<String> handler) throws IOException {
    Path component = Overlay.MANIFESTS.resolve("components/any-image").toRealPath();
    String more =
        """
        - {name: command-image, newName: perl, newTag: latest}
        components: [%s]
        configMapGenerator:
        - {name: gleaner-items, namespace: gleaner, behavior: replace, literals: [items.txt=only]}
        """
            .formatted(folder.toRealPath().resolve(job).relativize(component));
    apply(job, fillOption, handler, 6, more);
  }

  private void apply(
      String job, String fillOption, List<String> handler, int backoffLimit, String afterImages) {
    // Wait for their pods to be deleted too, or the next test would mistake them for its own.
    cluster.kubectl("delete", "jobs", "--all", "--ignore-not-found", "--cascade=foreground");
    StringBuilder words = new StringBuilder();
    List<String> args = new ArrayList<>(List.of("--job=$(JOB)", "--drain=30s"));
    args.addAll(List.of("--await-servers=15m", "--"));
    args.addAll(handler);
    args.forEach(word -> words.append("\n      - '").append(word).append("'"));
    String overlay =
        new Overlay(folder.resolve(job), Overlay.MANIFESTS, tag)
            .write(
                cluster.namespace(),
                List.of("gleaner-worker", "gleaner-coordinator"),
                afterImages
                    + """
                    patches:
                    # A server that is process 1 could not be killed from inside its pod.
                    - target: {kind: StatefulSet}
                      patch: |-
                        - {op: add, path: /spec/template/spec/shareProcessNamespace, value: true}
                    - target: {kind: Job}
                      patch: |-
                        - {op: replace, path: /spec/template/metadata/labels/gleaner.io~1job, value: %s}
                    - target: {kind: Job, name: gleaner-coordinator}
                      patch: |-
                        - {op: add, path: /spec/template/spec/containers/0/args/-, value: %s}
                    - target: {kind: Job, name: gleaner-worker}
                      patch: |-
                        - {op: replace, path: /spec/backoffLimit, value: %d}
                        - op: replace
                          path: /spec/template/spec/containers/0/args
                          value:%s
                    """
                        .formatted(job, fillOption, backoffLimit, words));
    cluster.apply(overlay);
    if (cluster.get("pods", "-l", "app.kubernetes.io/component=reader").isEmpty()) {
      read();
    }
  }

  /** Starts the pod that reads results. */
  private void read() {
    try {
      String reader = Files.readString(Overlay.MANIFESTS.resolve("reader.yaml"));
      String ours = reader.replace(":0.7.0", ":" + tag);
      cluster.tried(ours, "create", "-f", "-").orThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<JsonNode> workerPods() {
    return cluster.get("pods", "-l", WORKERS);
  }

  /** Returns the names of the running worker pods. */
  List<String> running() {
    return workerPods().stream()
        .filter(pod -> pod.at("/status/phase").asText().equals("Running"))
        .filter(pod -> !pod.at("/metadata").has("deletionTimestamp"))
        .map(pod -> pod.at("/metadata/name").asText())
        .toList();
  }

  /** Kills every process of a server's pod, as a power failure would. */
  void crash(String pod) {
    // Ignore the exit code, because the shell may die with its container.
    cluster.tried("", "exec", pod, "--", "sh", "-c", "kill -KILL -1");
  }

  /** Returns the terminated state of each worker container that has ended. */
  List<JsonNode> ends() {
    return workerPods().stream()
        .map(pod -> pod.at("/status/containerStatuses/0/state/terminated"))
        .filter(end -> !end.isMissingNode())
        .toList();
  }

  /** Returns a Job's results so far, read as the reader's manifest describes. */
  List<String> results(String job) {
    Programs.Ended read =
        cluster.tried("", "exec", "gleaner-reader", "--", "cat", "/results/" + job + ".jsonl");
    return read.code() == 0 ? read.output().lines().toList() : List.of();
  }

  @Override
  public void close() {
    cluster.tried("", "delete", "namespace", cluster.namespace(), "--timeout=5m");
    volumes.remove();
  }
}
