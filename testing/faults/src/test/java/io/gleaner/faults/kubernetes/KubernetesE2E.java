package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.servers.Promised;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests k8s-manifests on the cluster that KUBECONFIG names, with the images of {@link
 * ClusterImages}.
 */
@Tag("kubernetes")
@Tag("soak")
@Timeout(1_800)
class KubernetesE2E {
  private static final int ITEMS = 500;
  private static final List<String> FACTOR = List.of("factor", "{}");
  private static final List<String> SLOWLY = List.of("sh", "-c", "sleep 0.3; factor {}");

  // The folder is not cleaned up, because the volumes belong to the servers' users and only root
  // could delete them.
  @TempDir(cleanup = CleanupMode.NEVER)
  private static Path folder;

  private static final List<Deployment> deployed = new ArrayList<>();
  private static String images = "";

  @BeforeAll
  static void deploy() {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    ClusterNamespace cluster =
        new ClusterNamespace("gleaner-e2e-" + UUID.randomUUID().toString().substring(0, 8));
    images = ClusterImages.tag();
    Deployment deployment = new Deployment(cluster, images, folder);
    deployed.add(deployment);
    deployment.prepare();
  }

  @AfterAll
  static void leaveNothing() {
    deployed.forEach(Deployment::close);
  }

  @Test
  void fourPodsDrainFiveHundredItemsAndNoneIsCreatedAfterTheFirstSuccess() {
    Deployment deployment = deployment();
    deployment.apply("plain", "--max-attempts=3", FACTOR, 6);
    complete("plain");
    assertThat(deployment.cluster().kubectl("get", "job", "gleaner-worker")).contains("4/1 of 4");
    String firstSuccess =
        deployment.ends().stream()
            .filter(end -> end.path("exitCode").asInt() == 0)
            .map(end -> end.path("finishedAt").asText())
            .sorted()
            .findFirst()
            .orElseThrow();
    assertThat(deployment.workerPods())
        .extracting(pod -> pod.at("/metadata/creationTimestamp").asText())
        .allSatisfy(created -> assertThat(created).isLessThanOrEqualTo(firstSuccess));
    assertThat(deployment.ends())
        .filteredOn(end -> end.path("exitCode").asInt() == 0)
        .extracting(end -> end.path("message").asText())
        .hasSize(4)
        .containsOnly("The Job is complete.");
  }

  @Test
  void aDeletedPodAndAnEvictedOneLoseNothing() {
    Deployment deployment = deployment();
    deployment.apply("disturbed", "--lease=15s", SLOWLY, 6);
    eventually().until(() -> deployment.results("disturbed").size() >= 60);
    List<String> pods = deployment.running();
    assertThat(pods).hasSizeGreaterThanOrEqualTo(2);
    deployment.cluster().kubectl("delete", "pod", pods.get(0), "--wait=false");
    deployment.cluster().evict(pods.get(1));
    assertThat(deployment.results("disturbed")).hasSizeLessThan(ITEMS);
    complete("disturbed");
    assertThat(deployment.workerPods())
        .extracting(pod -> pod.at("/metadata/name").asText())
        .doesNotContain(pods.get(0), pods.get(1));
  }

  @Test
  void serversThatAreRestartedOrCrashLoseNothing() {
    Deployment deployment = deployment();
    deployment.apply("restarted", "--lease=15s", SLOWLY, 6);
    restartServers("restarted");
    complete("restarted");
  }

  @Test
  void aCommandThatIsNotInTheImageFailsTheCoordinatorToo() {
    Deployment deployment = deployment();
    deployment.apply("missing", "--max-attempts=3", List.of("no-such-command"), 0);
    eventually().until(KubernetesE2E::coordinatorHasFailed);
    assertThat(deployment.cluster().kubectl("logs", failedCoordinators().get(0)))
        .contains("ended with exit code 2: ", "no-such-command", "job missing has failed (");
    assertThat(deployment.cluster().hasCondition("gleaner-worker", "Failed")).isTrue();
  }

  @Test
  void aFailedJobSaysWhyInThePodsStatus() {
    Deployment deployment = deployment();
    deployment.apply("failing", "--max-failed-items=0", List.of("false"), 0);
    eventually().until(() -> deployment.cluster().hasCondition("gleaner-worker", "Failed"));
    assertThat(deployment.ends())
        .filteredOn(end -> end.path("exitCode").asInt() == 3)
        .extracting(end -> end.path("message").asText())
        .isNotEmpty()
        .containsOnly("The Job has failed: MaxFailedItemsExceeded.");
    assertThat(deployment.ends()).noneMatch(end -> end.path("exitCode").asInt() == 0);
    eventually().until(KubernetesE2E::coordinatorHasFailed);
  }

  private static boolean coordinatorHasFailed() {
    return !failedCoordinators().isEmpty();
  }

  private static List<String> failedCoordinators() {
    return deployment()
        .cluster()
        .get("pods", "-l", "app.kubernetes.io/component=coordinator")
        .stream()
        .filter(pod -> pod.at("/status/containerStatuses/0/state/terminated/exitCode").asInt() == 3)
        .map(pod -> pod.at("/metadata/name").asText())
        .toList();
  }

  @Test
  void aCronJobsPodStartsWorkersAndNothingIsLostWhileServersRestart() {
    Deployment deployment = deployment();
    deployment.apply("servers", "--max-attempts=3", FACTOR, 6);
    deployment.cluster().kubectl("delete", "jobs", "--all");
    CronOverlay cron = new CronOverlay(deployment.cluster(), images, folder);
    cron.apply();
    eventually().until(() -> cron.job().isPresent());
    cron.suspend();
    String job = cron.job().orElseThrow();
    restartServers(job);
    eventually().until(() -> deployment.cluster().hasCondition(job, "Complete"));
    everyItemOnce(deployment.results(job));
    eventually()
        .until(() ->
            deployment.cluster().get("jobs").stream()
                .noneMatch(left -> left.at("/metadata/name").asText().equals(job + "-run")));
  }

  /**
   * Stops each server twice: by deleting its pod, as draining a node does, and by killing its
   * processes.
   */
  private static void restartServers(String job) {
    for (String server : List.of("gleaner-redis-0", "gleaner-rabbitmq-0")) {
      awaitMore(job);
      deployment().cluster().kubectl("delete", "pod", server);
      awaitMore(job);
      deployment().crash(server);
    }
    assertThat(deployment().results(job)).hasSizeLessThan(ITEMS);
  }

  private static void awaitMore(String job) {
    int before = deployment().results(job).size();
    eventually().until(() -> deployment().results(job).size() >= before + 20);
  }

  /** Waits until both Kubernetes Jobs are complete, and asserts that every item has one result. */
  private static void complete(String job) {
    Deployment deployment = deployment();
    eventually().until(() -> deployment.cluster().hasCondition("gleaner-worker", "Complete"));
    eventually().until(() -> deployment.cluster().hasCondition("gleaner-coordinator", "Complete"));
    everyItemOnce(deployment.results(job));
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

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(Duration.ofMinutes(10)).pollInterval(Duration.ofSeconds(1));
  }
}
