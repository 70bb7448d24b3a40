package io.gleaner.coordinator.backend.kubernetes.client.pool;

import static io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs.gib;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SizedPodsTest {
  private static final String RUNNING = "containerStatuses: [{name: worker, state: {running: {}}}]";

  @TempDir private Path folder;
  private final List<String> heard = new ArrayList<>();
  private final List<PodState> shown = new ArrayList<>();
  private FakeApiServer server;
  private KubernetesCluster cluster;
  private SizedPods pods;
  private Instant now = Instant.EPOCH;

  @BeforeEach
  void startOneLargePod() throws IOException {
    server = new FakeApiServer(null, true);
    cluster = (KubernetesCluster) server.connect(folder, Notices.to(heard::add));
    pods = newRun();
    cluster.submit(pods.mainJob());
    reconcile();
  }

  @AfterEach
  void close() {
    cluster.close();
    server.close();
  }

  @Test
  void aRunningPodIsDeletedOnlyAfterItsWorkerHasExited() {
    String large = job();
    show("a", RUNNING);
    pods.observe(Jobs.backlog(List.of(gib(1, 0))));

    reconcile();
    reconcile();
    assertThat(pods.slots()).isEqualTo(Map.of("a", 0));
    assertThat(job()).isEqualTo(large);
    exit("a", 75, /* excused= */ false);
    assertThat(server.ownedJobs())
        .extracting(it -> PodSizing.sizeOf(it).capacity())
        .containsExactly(gib(1, 0));
  }

  @Test
  void aRunThatReattachesKeepsThePods() {
    String large = job();
    pods = newRun();

    assertThat(cluster.submit(pods.mainJob())).isFalse();
    pods.adopt();
    reconcile();

    assertThat(job()).isEqualTo(large);
  }

  @Test
  void onlyDeathsThatAreNotExcusedCountTowardsTheLimit() {
    String first = job();
    exit("killed", 137, /* excused= */ true);
    assertThat(job()).as("it is replaced at once").isNotEqualTo(first);
    for (int i = 0; i < 6; i++) {
      exit("crashed" + i, 1, /* excused= */ false);
    }

    assertThat(pods.failure()).isEmpty();
    pods.countExcused("killed");
    assertThat(pods.failure()).contains("BackoffLimitExceeded");
  }

  @Test
  void theFailureOfOneJobEndsTheRunButNotTheNext() {
    server
        .ownedJobs()
        .get(0)
        .setStatus(
            Serialization.unmarshal(
                "conditions: [{type: Failed, status: 'True', reason: PodFailurePolicy}]",
                JobStatus.class));
    exit("a", 2, /* excused= */ false);
    assertThat(pods.failure()).contains("PodFailurePolicy");

    newRun().adopt();

    assertThat(server.ownedJobs()).isEmpty();
  }

  @Test
  void anItemWhosePodHasNoNodeIsReportedOnce() {
    show(
        "a",
        "conditions: [{type: PodScheduled, reason: Unschedulable, message: Insufficient memory}]");

    for (int i = 0; i < 4; i++) {
      reconcile();
    }

    assertThat(heard)
        .singleElement()
        .asString()
        .startsWith("item 1 waits for a pod with 60")
        .contains("Insufficient memory.");
    assertThat(pods.failure()).isEmpty();
  }

  @Test
  void aQuotaOnJobsDoesNotEndTheRun() {
    server.refuse("exceeded quota: few, requested: count/jobs.batch=1");
    pods.scale(2);
    pods.observe(Jobs.backlog(List.of(gib(60, 0), gib(1, 0))));

    reconcile();

    assertThat(heard).singleElement().asString().startsWith("no more pods can be added for now");
  }

  @Test
  void aJobThatIsKeptLosesItsPendingPodsAndGetsOneToFinishWith() {
    pods.finish(snapshot());

    assertThat(server.ownedJobs()).isEmpty();
    assertThat(requireNonNull(server.job()).getSpec().getParallelism()).isEqualTo(1);
  }

  private SizedPods newRun() {
    SizedPods run =
        new SizedPods(cluster, Jobs.sizing(null, Jobs.perItem()), Notices.to(heard::add));
    run.scale(1);
    run.observe(Jobs.backlog(List.of(gib(60, 0))));
    return run;
  }

  private String job() {
    assertThat(server.ownedJobs()).hasSize(1);
    return server.ownedJobs().get(0).getMetadata().getName();
  }

  private void show(String name, String status) {
    String pod =
        "metadata: {name: %s, labels: {job-name: %s}}\nspec: {containers: [{name: worker}]}\nstatus: {%s}";
    shown.removeIf(it -> it.name().equals(name));
    shown.add(new PodState(Serialization.unmarshal(pod.formatted(name, job(), status), Pod.class)));
  }

  private void exit(String name, int code, boolean excused) {
    show(
        name,
        "containerStatuses: [{name: worker, state: {terminated: {exitCode: %s}}}]".formatted(code));
    reconcile();
    pods.judged(name, excused);
    reconcile();
  }

  private ClusterJobSnapshot snapshot() {
    return new ClusterJobSnapshot(server.job(), shown, List.of());
  }

  private void reconcile() {
    now = now.plus(SizedPod.PATIENCE);
    assertThat(pods.reconcile(snapshot(), List.of(), now)).isTrue();
  }
}
