package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Disturbs the Jobs of k8s-manifests and their servers, and checks how their pods end. */
@Tag("kubernetes")
@Tag("soak")
@Timeout(1_800)
class KubernetesE2E {
  private static final int ITEMS = 500;
  private static final String SLOWLY = "COMMAND=sleep 0.3; factor {}";

  // The folder is not cleaned up, because the volumes belong to the servers' users and only root
  // could delete them.
  @TempDir(cleanup = CleanupMode.NEVER)
  private static Path folder;

  private static final List<Deployment> deployed = new ArrayList<>();

  @BeforeAll
  static void deploy() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    deployed.add(new Deployment(folder));
    deployment().install();
  }

  @AfterEach
  void deleteJobs() {
    deployment().deleteJobs();
  }

  @AfterAll
  static void leaveNothing() {
    deployed.forEach(Deployment::close);
  }

  @Test
  void fourPodsDrainFiveHundredItemsAndNoneIsCreatedAfterTheFirstSuccess() throws IOException {
    apply("job", "drained", "COMMAND=factor {}");
    complete("drained");
    assertThat(cluster().kubectl("get", "job", "drained-worker")).contains("4/1 of 4");
    List<JsonNode> successes = ends("drained", "worker", 0);
    String firstSuccess =
        successes.stream()
            .map(end -> end.path("finishedAt").asText())
            .sorted()
            .findFirst()
            .orElseThrow();
    assertThat(deployment().pods("drained", "worker"))
        .extracting(pod -> pod.at("/metadata/creationTimestamp").asText())
        .allSatisfy(created -> assertThat(created).isLessThanOrEqualTo(firstSuccess));
    assertThat(successes)
        .extracting(end -> end.path("message").asText())
        .hasSize(4)
        .containsOnly("The Job is complete.");
  }

  @Test
  void aDeletedPodAndAnEvictedOneLoseNothing() throws IOException {
    apply("job", "disturbed", SLOWLY, "FILL_OPTIONS=--lease=15s");
    eventually().until(() -> deployment().results("disturbed").size() >= 60);
    List<String> pods = deployment().site().running("disturbed", "worker");
    assertThat(pods).hasSizeGreaterThanOrEqualTo(2);
    cluster().kubectl("delete", "pod", pods.get(0), "--wait=false");
    cluster().evict(pods.get(1));
    assertThat(deployment().results("disturbed")).hasSizeLessThan(ITEMS);
    complete("disturbed");
    assertThat(deployment().pods("disturbed", "worker"))
        .extracting(pod -> pod.at("/metadata/name").asText())
        .doesNotContain(pods.get(0), pods.get(1));
  }

  @Test
  void serversThatAreRestartedOrCrashLoseNothing() throws IOException {
    apply("job", "restarted", SLOWLY, "FILL_OPTIONS=--lease=15s");
    restartServers("restarted");
    complete("restarted");
  }

  @Test
  void aCommandThatIsNotInTheImageFailsTheCoordinatorToo() throws IOException {
    apply("job", "missing", "COMMAND=no-such-command");
    eventually().until(() -> cluster().hasCondition("missing-coordinator", "Failed"));
    assertThat(ends("missing", "coordinator", 3)).hasSize(1);
    assertThat(cluster().kubectl("logs", "job/missing-coordinator"))
        .contains("ended with exit code 2: ", "no-such-command", "job missing has failed (");
    assertThat(cluster().hasCondition("missing-worker", "Failed")).isTrue();
  }

  @Test
  void aFailedJobSaysWhyInThePodsStatus() throws IOException {
    apply("job", "failing", "COMMAND=false", "FILL_OPTIONS=--max-failed-items=0");
    eventually().until(() -> cluster().hasCondition("failing-worker", "Failed"));
    assertThat(ends("failing", "worker", 3))
        .extracting(end -> end.path("message").asText())
        .isNotEmpty()
        .containsOnly("The Job has failed: MaxFailedItemsExceeded.");
    assertThat(ends("failing", "worker", 0)).isEmpty();
    eventually().until(() -> !ends("failing", "coordinator", 3).isEmpty());
  }

  @Test
  void aCronJobsPodStartsWorkersAndNothingIsLostWhileServersRestart() throws IOException {
    apply("nightly", "often", SLOWLY, "SCHEDULE=* * * * *");
    String night =
        eventually()
            .until(() -> cluster().get("jobs", "-l", "gleaner.io/job=often"), it -> !it.isEmpty())
            .getFirst()
            .at("/metadata/name")
            .asText();
    cluster().kubectl("patch", "cronjob", "often-nightly", "-p", "{\"spec\":{\"suspend\":true}}");
    restartServers("often");
    eventually().until(() -> cluster().hasCondition(night, "Complete"));
    everyItemOnce(deployment().results("often"));
    eventually()
        .until(() -> cluster().get("jobs", "-l", "app.kubernetes.io/component=worker").isEmpty());
  }

  /** Applies a Job of the component job or nightly, with four workers and these further values. */
  private static void apply(String component, String job, String... values) throws IOException {
    Installation site = deployment().site();
    site.apply(
        component,
        job,
        site.workerImage(),
        IntStream.rangeClosed(1, ITEMS).mapToObj(String::valueOf).toList(),
        Stream.concat(Stream.of("PARALLELISM=4"), Stream.of(values)).toArray(String[]::new));
  }

  private static List<JsonNode> ends(String job, String component, int exitCode) {
    return deployment().ends(job, component).stream()
        .filter(end -> end.path("exitCode").asInt() == exitCode)
        .toList();
  }

  /**
   * Stops each server twice: by deleting its pod, as draining a node does, and by killing its
   * processes.
   */
  private static void restartServers(String job) {
    for (String server : List.of("gleaner-redis-0", "gleaner-rabbitmq-0")) {
      awaitMore(job);
      cluster().kubectl("delete", "pod", server);
      awaitMore(job);
      // The exit code means nothing, because the shell may die with its container.
      deployment().signal(server, "KILL");
    }
    assertThat(deployment().results(job)).hasSizeLessThan(ITEMS);
  }

  private static void awaitMore(String job) {
    int before = deployment().results(job).size();
    eventually().until(() -> deployment().results(job).size() >= before + 20);
  }

  /** Waits until both Kubernetes Jobs are complete, and asserts that every item has one result. */
  private static void complete(String job) {
    eventually().until(() -> cluster().hasCondition(job + "-worker", "Complete"));
    eventually().until(() -> cluster().hasCondition(job + "-coordinator", "Complete"));
    everyItemOnce(deployment().results(job));
  }

  private static void everyItemOnce(List<String> lines) {
    List<JsonNode> results = lines.stream().map(ClusterNamespace::json).toList();
    assertThat(results).hasSize(ITEMS);
    assertThat(results)
        .extracting(result -> result.path("index").asInt())
        .doesNotHaveDuplicates()
        .allMatch(index -> index >= 0 && index < ITEMS);
    assertThat(results).allMatch(result -> result.path("status").asText().equals("done"));
    assertThat(results)
        .allMatch(result ->
            result.path("output").asText().startsWith(result.path("item").asText() + ":"));
  }

  private static Deployment deployment() {
    return deployed.get(0);
  }

  private static ClusterNamespace cluster() {
    return deployment().cluster();
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofSeconds(1));
  }
}
