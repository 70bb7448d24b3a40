package io.gleaner.coordinator.backend.kubernetes.client;

import static io.gleaner.coordinator.backend.kubernetes.client.FakeObjects.reported;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.Notices;
import io.gleaner.item.Size;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class AnyImagePoolTest {
  private static final ClusterJob JOB = Jobs.of(List.of("true"));
  private static final String WITH_JAVA = reported("glibc=yes", "java=25", "machine=x86_64");
  private static final String PROGRAM_SERVER = "statefulsets/gleaner-program-thumbs";

  @TempDir private Path folder;
  private final List<String> heard = new CopyOnWriteArrayList<>();
  private final List<WorkerPool> pools = new ArrayList<>();
  private FakeApiServer server;
  private Cluster cluster;
  private Instant now = Instant.EPOCH;

  @BeforeEach
  void connect() throws IOException {
    server = new FakeApiServer(null, true);
    cluster = server.connect(folder, Notices.to(heard::add));
  }

  @AfterEach
  void close() {
    pools.forEach(WorkerPool::close);
    cluster.close();
    server.close();
  }

  @Test
  void gleanersImageNeedsNoServerAndStartsByItsOwnEntryPoint() {
    server.objects.deny("statefulsets");

    start(null);

    assertThat(workerPod().getContainers().get(0).getCommand()).isEmpty();
    assertThat(server.objects.probes()).hasSize(1);
    assertThat(server.objects.keys()).as("the probe is deleted").isEmpty();
    assertThat(heard).isEmpty();
  }

  @Test
  void aRootImageGetsANumericUserAndAServerThatTheJobOwns() {
    refuseOwnUser("container has runAsNonRoot and image will run as root", WITH_JAVA);

    start(null);

    assertThat(workerPod().getSecurityContext().getRunAsUser()).isEqualTo(65_532);
    await().until(() -> server.objects.keys().contains("services/gleaner-program-thumbs"));
    assertThat(server.objects.get(PROGRAM_SERVER).at("/metadata/ownerReferences/0/uid").asText())
        .isEqualTo(requireNonNull(server.job()).getMetadata().getUid());
  }

  @Test
  void aUserThatIsOnlyANameIsLookedUp() {
    refuseOwnUser(
        "image has non-numeric user (jovyan), cannot verify user is non-root",
        reported("worker=yes", FakeObjects.THIS_RELEASE, "user=1000", "group=100"));

    start(null);

    Job second = server.objects.probes().get(1);
    assertThat(second.getSpec().getTemplate().getSpec().getContainers().get(0).getArgs())
        .endsWith("jovyan");
    assertThat(workerPod().getSecurityContext().getRunAsUser()).isEqualTo(1000);
    assertThat(workerPod().getSecurityContext().getRunAsGroup()).isEqualTo(100);
  }

  @Test
  void aRunThatTakesOverRunningPodsDoesNotProbeAgain() {
    refuseOwnUser("image will run as root", WITH_JAVA);
    start(null);

    start(null);

    assertThat(server.objects.probes()).hasSize(2);
    assertThat(server.asked("DELETE jobs/thumbs")).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          machine=x86_64                | has no glibc
          glibc=yes machine=vax         | runs on Linux-vax, but this machine's Java is for
          glibc=yes java=25 missing=tr  | lacks standard programs that the worker needs: tr.
          """)
  void anUnsuitableImageIsRefusedWithTheReason(String report, String reason) {
    refuseOwnUser("image will run as root", reported(report.split(" ", -1)));

    assertThatThrownBy(() -> start(null)).hasMessageStartingWith("The image me/worker:1 " + reason);
    assertThat(server.job()).isNull();
  }

  @Test
  void aRunThatWasReplacedLeavesThePodsToItsSuccessor() {
    start(null);
    WorkerPool replaced = pools.remove(0);

    replaced.disown();
    replaced.killAll();
    replaced.close();

    assertThat(server.asked("DELETE jobs/thumbs")).isZero();
  }

  @Test
  void anImageWithoutAShellIsRefused() {
    server.objects.answerProbes(probe ->
        "{\"terminated\": {\"exitCode\": 128, \"message\": \"stat /bin/sh: no such file or directory\"}}");

    assertThatThrownBy(() -> start(null))
        .hasMessageStartingWith("The image me/worker:1 has no /bin/sh.");
  }

  @Test
  void aProbeThatKeepsFailingEndsTheRunWithItsMessage() {
    server.objects.answerProbes(
        probe -> "{\"terminated\": {\"exitCode\": 255, \"message\": \"exec format error\"}}");

    assertThatThrownBy(() -> start(null)).hasMessageContaining("exec format error");
    assertThat(server.objects.probes()).hasSize(3);
    assertThat(server.objects.keys()).isEmpty();
  }

  @Test
  void anImageThatCannotBePulledIsReportedOnceAndGivenUp() {
    server.objects.answerProbes(probe -> "{\"waiting\": {\"reason\": \"ErrImagePull\"}}");

    assertThatThrownBy(() -> start(null))
        .hasMessageStartingWith("No worker could be started for 10");
    assertThat(heard).singleElement().asString().contains("cannot be pulled");
  }

  @Test
  void missingRightsAreNamedForAnImageThatNeedsTheProgram() {
    refuseOwnUser("image will run as root", WITH_JAVA);
    server.objects.deny("statefulsets");

    assertThatThrownBy(() -> start(null))
        .hasMessageContaining("may not get statefulsets.apps, create statefulsets.apps")
        .hasMessageContaining("launcher-rbac.yaml");
  }

  @Test
  void anImageWithAUserOfItsOwnIsRefusedTooIfTheProgramCannotBeSent() {
    server.objects.answerProbes(probe -> WITH_JAVA);
    server.objects.deny("statefulsets");

    assertThatThrownBy(() -> start(null)).hasMessageContaining("is not based on Gleaner's");
    assertThat(server.job()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"gleaner 99.0.0, has gleaner 99.0.0", "'', has an earlier release"})
  void anImageWithAWorkerOfAnotherReleaseIsRefused(String version, String reason) {
    server.objects.answerProbes(probe -> reported("worker=yes", "version=" + version));

    assertThatThrownBy(() -> start(null))
        .hasMessageStartingWith("The image me/worker:1 " + reason)
        .hasMessageContaining("Upgrade");
    assertThat(server.job()).isNull();
  }

  @Test
  void aRunDoesNotTakeOverThePodsOfAnotherRelease() {
    start(null);
    requireNonNull(server.job())
        .getSpec()
        .getTemplate()
        .getMetadata()
        .getAnnotations()
        .put(Labels.IMAGE_FACTS, "worker=yes\nversion=gleaner 99.0.0");

    assertThatThrownBy(() -> start(null)).hasMessageContaining("has gleaner 99.0.0");
  }

  @Test
  void aRunThatTakesOverThePodsOfGleanersImageKeepsThem() {
    start(null);

    start(null);

    assertThat(server.objects.probes()).hasSize(1);
    assertThat(server.asked("DELETE jobs/thumbs")).isZero();
  }

  @Test
  void aJobOfKueueIsSuspendedWithoutTouchingItsSuspendField() {
    WorkerPool pool = start("metadata: {labels: {kueue.x-k8s.io/queue-name: research}}");
    Job job = requireNonNull(server.job());
    job.getSpec().setSuspend(true);

    pool.tick(Jobs.summary(/* suspended= */ true), true, now);
    assertThat(job.getSpec().getParallelism()).isZero();
    pool.tick(Jobs.summary(/* suspended= */ false), true, now);

    assertThat(job.getSpec().getParallelism()).isEqualTo(4);
    assertThat(job.getSpec().getSuspend()).isTrue();
    await()
        .until(
            () -> heard.contains("waiting for Kueue to admit the pods from the queue research."));
  }

  @Test
  void onlyAWorkerThatWasKilledItselfHasRunOutOfMemory() {
    start(null);

    server.show(List.of(outOfMemory("killed", 137), outOfMemory("survived", 0)), List.of());

    await()
        .untilAsserted(
            () -> assertThat(heard).contains("killed: out of memory", "survived: exit 0"));
  }

  @Test
  void podsFollowTheItemsUpToWhatTheQuotaLeavesBesideTheServer() {
    server.setQuota("{\"limits.memory\": \"10496Mi\", \"requests.nvidia.com/gpu\": \"1\"}");
    WorkerPool pool =
        cluster
            .runs()
            .pool(
                Jobs.running(Jobs.perItem(), null),
                Jobs.settings(null, Jobs.perItem(), /* privateServer= */ true),
                new Listener());
    pools.add(pool);
    List<Size> items = List.of(Jobs.gib(1, 0), Jobs.gib(8, 1), Jobs.gib(9, 0), Jobs.gib(1, 2));
    pool.observe(Jobs.backlog(items));

    await()
        .pollInSameThread()
        .until(() -> {
          now = now.plusSeconds(1);
          pool.tick(Jobs.summary(/* suspended= */ false), /* ready= */ true, now);
          return !server.ownedJobs().isEmpty();
        });

    Size largest = pool.largestWorkers().orElseThrow().get(0);
    assertThat(pool.growth().orElseThrow().largest()).containsExactly(largest);
    assertThat(items).filteredOn(it -> it.fitsIn(largest)).isEqualTo(items.subList(0, 2));
    assertThat(server.ownedJobs())
        .extracting(it -> PodSizing.sizeOf(it).capacity())
        .containsExactlyInAnyOrderElementsOf(items.subList(0, 2));
    assertThat(requireNonNull(server.job()).getSpec().getParallelism()).isZero();
    pool.tick(Jobs.summary(/* suspended= */ true), /* ready= */ true, now);
    assertThat(server.ownedJobs()).isEmpty();
  }

  /** Lets the node refuse every probe that runs as the image's own user. */
  private void refuseOwnUser(String message, String otherwise) {
    String refused =
        "{\"waiting\": {\"reason\": \"CreateContainerConfigError\", \"message\": \"%s\"}}"
            .formatted(message);
    server.objects.answerProbes(probe ->
        probe.getSpec().getTemplate().getSpec().getSecurityContext().getRunAsUser() == null
            ? refused
            : otherwise);
  }

  /** Ticks a new pool, a minute at a time, until it has submitted its workers. */
  private WorkerPool start(@Nullable String template) {
    WorkerPool pool = cluster.runs().pool(JOB, Jobs.settings(template), new Listener());
    pools.add(pool);
    do {
      now = now.plusSeconds(60);
      pool.tick(Jobs.summary(/* suspended= */ false), /* ready= */ true, now);
    } while (server.job() == null);
    return pool;
  }

  private PodSpec workerPod() {
    return requireNonNull(server.job()).getSpec().getTemplate().getSpec();
  }

  private static String outOfMemory(String pod, int exitCode) {
    return """
    {"metadata": {"name": "%s"}, "spec": {"containers": [{"name": "worker"}]},
     "status": {"containerStatuses": [{"name": "worker", "state": {"terminated": {"reason": "OOMKilled", "exitCode": %s}}}]}}
    """
        .formatted(pod, exitCode);
  }

  private final class Listener implements PoolListener {
    @Override
    public void exited(String workerId, int exitCode) {
      heard.add(workerId + ": exit " + exitCode);
    }

    @Override
    public void ranOutOfMemory(String workerId, int exitCode) {
      heard.add(workerId + ": out of memory");
    }

    @Override
    public void contactLost(String workerId, String reason) {
      heard.add(workerId + ": lost");
    }

    @Override
    public void line(String workerId, String line) {
      heard.add(line);
    }
  }
}
