package io.gleaner.coordinator.backend.kubernetes.client.pool;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.report.WorkerLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A run's workers in a cluster that does not do as it should, and launchers that come and go. */
class KubernetesWorkerPoolTest {
  private static final ClusterJob JOB = Jobs.of(List.of("true"));

  private static final JobSnapshot ACTIVE = Jobs.summary(/* suspended= */ false);

  @TempDir private Path folder;
  private final Heard heard = new Heard();
  private FakeApiServer server;
  private Cluster cluster;

  @BeforeEach
  void connect() throws IOException {
    server = new FakeApiServer(null, true);
    cluster = server.connect(folder, Notices.to(heard.lines::add));
  }

  @AfterEach
  void close() {
    cluster.close();
    server.close();
  }

  @Test
  void aQuotaThatRefusesPodsIsToldOnceAndTheRunGoesOn() {
    server.show(List.of(), List.of(refusedPod("thumbs-a"), refusedPod("thumbs-b")));
    try (WorkerPool pool = begun(JOB)) {
      awaitLooks(3);
      assertThat(heard.lines)
          .containsExactly(
              "the cluster creates no more pods, because of a quota: Error creating: pods"
                  + " \"thumbs-b\" is forbidden: exceeded quota: small, requested: pods=1, used:"
                  + " pods=2, limited: pods=2. Free some of it, have it raised, or ask for less"
                  + " (--cpu, --memory, -p); the cluster tries again.");
      assertThat(pool.status().failure()).isEmpty();
      assertThat(pool.status().finished()).isFalse();
    }
  }

  @Test
  void podsThatCanNeverBeAdmittedEndTheRunWithAdvice() {
    String never = refusedPod("thumbs-a").replace("requested: pods=1", "requested: pods=3");
    server.show(List.of(), List.of(never));
    try (WorkerPool pool = newPool(JOB)) {
      assertThatThrownBy(
              () -> {
                pool.tick(ACTIVE, true, Instant.EPOCH);
                awaitLooks(2);
                pool.tick(ACTIVE, true, Instant.EPOCH);
              })
          .hasMessageStartingWith("The namespace does not admit the workers' pods")
          .hasMessageContaining("--cpu, --memory");
    }
    assertThat(heard.lines).isEmpty();
  }

  @Test
  void aQuotaThatRefusesTheJobItselfIsToldBeforeAnythingIsFilled() {
    server.refuse(
        "jobs.batch \"thumbs\" is forbidden: exceeded quota: few, requested: count/jobs.batch=1,"
            + " used: count/jobs.batch=5, limited: count/jobs.batch=5");
    assertThatThrownBy(() -> cluster.check(JOB))
        .isInstanceOfSatisfying(
            GleanerException.class,
            refused -> {
              assertThat(refused.kind()).isEqualTo(ErrorKind.PERMANENT);
              assertThat(refused)
                  .hasMessageStartingWith(
                      "A quota of namespace batch of the cluster at http://127.")
                  .hasMessageContaining(
                      ": exceeded quota: few, requested: count/jobs.batch=1, used:")
                  .hasMessageEndingWith(". Free some of it, or have it raised, and try again.");
            });
    assertThat(server.job()).isNull();
  }

  @Test
  void aContainerThatCannotBeConfiguredIsToldOnceForAllPods() {
    String why = "container has runAsNonRoot and image will run as root";
    server.show(List.of(waitingPod("thumbs-a", why), waitingPod("thumbs-b", why)), List.of());
    try (WorkerPool pool = begun(JOB)) {
      awaitLooks(3);
      assertThat(heard.lines)
          .containsExactly(
              "the container of pod thumbs-a cannot be started (CreateContainerConfigError: "
                  + why
                  + "). Fix the image or its configuration; the cluster keeps trying.");
      assertThat(pool.status().atWork()).isZero();
      assertThat(pool.status().failure()).isEmpty();
    }
  }

  @Test
  void aShortRunWaitsUntilTheNodeHasReportedItsImage() {
    JobSnapshot complete = Jobs.summary(new JobView(Phase.COMPLETE, "", true, false, 1), 10);
    String pod =
        """
        {"metadata": {"name": "thumbs-a"}, "spec": {"containers": [{"name": "worker"}]},
         "status": {"containerStatuses": [{"name": "worker", "imageID": "%s", "state": %s}]}}
        """;
    server.show(
        List.of(pod.formatted("", "{\"waiting\": {\"reason\": \"ContainerCreating\"}}")),
        List.of());
    try (WorkerPool pool = begun(JOB)) {
      awaitLooks(2);
      pool.tick(complete, true, Instant.EPOCH);
      assertThat(pool.status().atWork()).isOne();

      String ended = "{\"terminated\": {\"exitCode\": 0}}";
      server.show(List.of(pod.formatted("sha256:" + "a".repeat(64), ended)), List.of());
      Awaitility.await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            pool.tick(complete, true, Instant.EPOCH);
            return pool.status().atWork() == 0;
          });

      assertThat(heard.lines).contains(new WorkerLine.Image("Kubernetes", "a".repeat(12)).line());
    }
  }

  @Test
  void aRunWithoutAnyWorkerForTenMinutesEnds() {
    server.show(List.of(waitingPod("thumbs-a", "there is no such image")), List.of());
    try (WorkerPool pool = begun(JOB)) {
      awaitLooks(2);
      pool.tick(ACTIVE, true, Instant.EPOCH);
      pool.tick(ACTIVE, true, Instant.EPOCH.plusSeconds(599));
      assertThatThrownBy(() -> pool.tick(ACTIVE, true, Instant.EPOCH.plusSeconds(600)))
          .hasMessageContaining("No worker could be started for 10 minutes");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST jobs", "PATCH secrets/thumbs-gleaner-uris", "GET jobs"})
  void aClusterThatIsAwayForAMomentIsAskedAgain(String request) {
    server.beBusyFor(request, 3);
    try (WorkerPool pool = begun(JOB)) {
      assertThat(pool.status().finished()).isFalse();
      assertThat(server.asked(request)).isEqualTo(4);
      assertThat(uid()).isEqualTo("made-1");
      assertThat(heard.lines)
          .satisfiesExactly(
              first -> assertThat(first).contains("503", "Trying again"),
              second -> assertThat(second).isEqualTo("It works again."));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST reviews", "GET jobs/thumbs", "POST jobs"})
  void soItIsInTheCheckBeforeARun(String request) {
    server.beBusyFor(request, 2);
    assertThatCode(() -> cluster.check(JOB)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET jobs/thumbs", "POST jobs", "PATCH secrets/thumbs-gleaner-uris"})
  void soItIsWhenAJobIsApplied(String request) {
    server.beBusyFor(request, 2);
    assertThat(cluster.submit(JOB)).as("it is new").isTrue();
    assertThat(uid()).isEqualTo("made-1");
  }

  @Test
  void aJobWhoseMakingWasNotAnsweredIsMadeOnce() {
    server.loseAnswerTo("POST jobs");
    assertThat(cluster.submit(JOB)).as("it is new").isTrue();
    assertThat(server.asked("POST jobs")).isEqualTo(1);
  }

  @Test
  void aClusterThatHasNeverAnsweredIsNotWaitedFor() {
    server.close();
    assertThatThrownBy(() -> cluster.check(JOB)).hasMessageContaining("cannot be reached");
  }

  @Test
  void soItIsAtCtrlC() {
    try (WorkerPool pool = begun(JOB)) {
      server.beBusyFor("DELETE jobs/thumbs", 1);
      pool.dismiss(Instant.EPOCH);
      assertThat(server.job()).isNull();
    }
  }

  @Test
  void aSecondCtrlCEndsTheProgramAlthoughTheJobStays() {
    try (WorkerPool pool = begun(JOB)) {
      server.beBusyFor("DELETE jobs/thumbs", 1);
      pool.killAll();
      assertThat(heard.lines).singleElement().asString().contains("could not be deleted", "503");
    }
  }

  @Test
  void aLauncherAfterOneThatWasKilledGoesOnWithItsJob() {
    leftByOneThatWasKilled();
    String uid = uid();
    try (WorkerPool next = begun(JOB)) {
      assertThat(uid()).isEqualTo(uid);
      assertThat(server.asked("POST jobs")).isEqualTo(1);
      assertThat(server.asked("DELETE jobs/thumbs")).isZero();
      assertThat(server.asked("PATCH secrets/thumbs-gleaner-uris"))
          .as("a password may have changed meanwhile")
          .isEqualTo(2);
      assertThat(next.status().finished()).isFalse();
    }
    assertThat(server.job()).as("the next one puts it away at its end").isNull();
  }

  @Test
  void anotherCommandAfterALauncherThatWasKilledReplacesItsJob() {
    leftByOneThatWasKilled();
    String uid = uid();
    try (WorkerPool next = begun(Jobs.of(List.of("false")))) {
      assertThat(next.status().finished()).isFalse();
      assertThat(uid()).isNotEqualTo(uid);
      assertThat(server.asked("DELETE jobs/thumbs")).isEqualTo(1);
      assertThat(server.asked("POST jobs")).isEqualTo(2);
    }
  }

  @Test
  void aJobThatSomebodyElseHasMadeMeanwhileIsNotDeleted() {
    cluster.submit(JOB);
    requireNonNull(server.job()).getMetadata().getLabels().clear();
    requireNonNull(server.job()).getMetadata().getAnnotations().clear();
    try (WorkerPool pool = newPool(JOB)) {
      assertThatThrownBy(() -> pool.tick(ACTIVE, true, Instant.EPOCH))
          .hasMessageContaining("that Gleaner has not made");
    }
    assertThat(server.job()).isNotNull();
  }

  @Test
  void aJobThatStaysAfterCtrlCIsToldOf() {
    try (WorkerPool pool =
        new KubernetesWorkerPool(
            (KubernetesCluster) cluster, uniform(JOB), heard, pod -> false, Duration.ZERO)) {
      pool.tick(ACTIVE, true, Instant.EPOCH);
      server.close();
      pool.dismiss(Instant.EPOCH);
      assertThat(pool.status().atWork()).as("nobody waits for its pods").isZero();
    }
    assertThat(heard.lines)
        .filteredOn(line -> line.contains("thumbs could not be deleted"))
        .hasSize(1);
  }

  /** The Job and the Secret, as every launcher makes them; it then looks on, and that is over. */
  private void leftByOneThatWasKilled() {
    assertThat(cluster.submit(JOB)).isTrue();
  }

  private WorkerPool newPool(ClusterJob job) {
    return new KubernetesWorkerPool(
        (KubernetesCluster) cluster,
        uniform(job),
        heard,
        pod -> false,
        KubernetesWorkerPool.PATIENCE);
  }

  private PodKeeper uniform(ClusterJob job) {
    return new UniformPods((KubernetesCluster) cluster, job, Notices.to(heard.lines::add));
  }

  private WorkerPool begun(ClusterJob job) {
    WorkerPool pool = newPool(job);
    pool.tick(ACTIVE, true, Instant.EPOCH);
    return pool;
  }

  private String uid() {
    return requireNonNull(server.job()).getMetadata().getUid();
  }

  private void awaitLooks(int times) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> server.asked("GET pods") >= times);
  }

  private static String refusedPod(String pod) {
    return """
    {"metadata": {"name": "e-%1$s"}, "reason": "FailedCreate", "message": "Error creating: pods \\"%1$s\\" is forbidden: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2"}
    """
        .formatted(pod);
  }

  private static String waitingPod(String pod, String why) {
    return """
    {"metadata": {"name": "%s"}, "spec": {"containers": [{"name": "worker", "image": "me/worker:1"}]},
     "status": {"phase": "Pending", "containerStatuses": [{"name": "worker", "state":
       {"waiting": {"reason": "CreateContainerConfigError", "message": "%s"}}}]}}
    """
        .formatted(pod, why);
  }

  /** What the run was told. */
  private static final class Heard implements PoolListener {
    final List<String> lines = new CopyOnWriteArrayList<>();

    @Override
    public void contactLost(String workerId, String reason) {
      line(workerId, "lost: " + reason);
    }

    @Override
    public void exited(String workerId, int exitCode) {
      lines.add(workerId + " ended with " + exitCode);
    }

    @Override
    public void line(String workerId, String line) {
      lines.add(line);
    }
  }
}
