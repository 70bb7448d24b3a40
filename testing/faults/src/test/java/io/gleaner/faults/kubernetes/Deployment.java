package io.gleaner.faults.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** An installation whose servers a test can kill, and whose results it can read while Jobs run. */
final class Deployment implements AutoCloseable {
  /** A server that is process 1 could not be killed from inside its pod. */
  private static final String KILLABLE_SERVERS =
      """
      patches:
      - target: {kind: StatefulSet}
        patch: '- {op: add, path: /spec/template/spec/shareProcessNamespace, value: true}'
      """;

  private final Installation site;

  /** Creates the namespace. */
  Deployment(Path folder) throws IOException {
    this.site = new Installation(folder);
  }

  Installation site() {
    return site;
  }

  ClusterNamespace cluster() {
    return site.cluster();
  }

  /** Installs Gleaner, and starts a pod that has the volume of results. */
  void install() {
    site.install(KILLABLE_SERVERS);
    cluster().kubectl("create", "job", "reader", "--from=cronjob/gleaner-reader");
  }

  /** Deletes the Kubernetes objects of all Jobs, and waits until their pods are gone. */
  void deleteJobs() {
    cluster().kubectl("delete", "cronjobs,jobs", "-l", "gleaner.io/job", "--cascade=foreground");
  }

  /** Returns a Job's pods of one component, including those that have ended. */
  List<JsonNode> pods(String job, String component) {
    return cluster()
        .get("pods", "-l", "gleaner.io/job=" + job + ",app.kubernetes.io/component=" + component);
  }

  /** Returns the terminated state of each of a Job's containers of one component that has ended. */
  List<JsonNode> ends(String job, String component) {
    return pods(job, component).stream()
        .map(pod -> pod.at("/status/containerStatuses/0/state/terminated"))
        .filter(end -> !end.isMissingNode())
        .toList();
  }

  /** Sends a signal to every process of a server's pod. */
  Programs.Ended signal(String pod, String signal) {
    return cluster().tried("", "exec", pod, "--", "sh", "-c", "kill -" + signal + " -1");
  }

  /** Returns a Job's results so far. For a nightly Job, they are those of all nights. */
  List<String> results(String job) {
    String find = "find \"$1\" -name .state -prune -o -name results.jsonl -exec cat {} +";
    Programs.Ended read =
        cluster().tried("", "exec", "job/reader", "--", "sh", "-c", find, "sh", job);
    return read.code() == 0 ? read.output().lines().toList() : List.of();
  }

  @Override
  public void close() {
    site.close();
  }
}
