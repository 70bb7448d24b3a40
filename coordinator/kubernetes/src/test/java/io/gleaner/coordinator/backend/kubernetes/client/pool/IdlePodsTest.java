package io.gleaner.coordinator.backend.kubernetes.client.pool;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run of four equal pods with one slot each, of which only pod a still has an item. */
class IdlePodsTest {
  private static final String MAIN = "thumbs";

  @TempDir private Path folder;
  private final List<String> notices = new CopyOnWriteArrayList<>();

  /** Maps each running pod to the number of items that it runs. */
  private final Map<String, Integer> running =
      new TreeMap<>(Map.of("a", 1, "b", 0, "c", 0, "d", 0));

  private final Map<String, String> owners = new TreeMap<>();
  private final List<String> exited = new ArrayList<>();
  private FakeApiServer server;
  private KubernetesCluster cluster;
  private UniformPods pods;
  private Instant now = Instant.EPOCH;
  private int waiting;
  private boolean sealed = true;
  private boolean speculate;

  @BeforeEach
  void submit() throws IOException {
    server = new FakeApiServer(null, true);
    cluster = (KubernetesCluster) server.connect(folder, Notices.to(notices::add));
    pods = new UniformPods(cluster, Jobs.of(List.of("true")), Notices.to(notices::add));
    assertThat(cluster.submit(pods.mainJob())).isTrue();
  }

  @AfterEach
  void close() {
    cluster.close();
    server.close();
  }

  @Test
  void allIdlePodsButOneLeaveAfterAMinuteAndTheParallelismFollowsThem() {
    pass(59);
    assertThat(pods.slots()).isEmpty();

    pass(1);
    assertThat(pods.slots()).hasSize(2).doesNotContainKey("a");
    assertThat(parallelism()).as("the controller might delete the straggler").isEqualTo(4);

    exitWithoutSlots();
    assertThat(parallelism()).isEqualTo(2);
    assertThat(notices).isEmpty();
  }

  @Test
  void aWaitingItemStartsTheMinuteAgain() {
    pass(50);
    waiting = 1;
    pass(1);
    waiting = 0;
    pass(59);

    assertThat(pods.slots()).isEmpty();
  }

  @Test
  void foundItemsGetPodsUpToTheLimitWithoutTheControllersBackOff() {
    retire();
    waiting = 1_000;
    pass(0);

    assertThat(server.ownedJobs()).hasSize(2);
    assertThat(parallelism()).isEqualTo(2);
  }

  @Test
  void aRetryInTheSparePodGetsOneNewSpareWhichStaysForAMinute() {
    retire();
    running.put("d", 1);
    pass(0);
    assertThat(server.ownedJobs()).hasSize(1);

    start("e", server.ownedJobs().get(0));
    running.put("d", 0);
    pass(59);
    assertThat(pods.slots()).isEmpty();

    pass(1);
    exitWithoutSlots();
    assertThat(running).hasSize(2).containsKey("a");
    assertThat(parallelism() + server.ownedJobs().size()).isEqualTo(2);
  }

  @Test
  void addedPodsThatNeverStartedGoInsteadOfTheStraggler() {
    retire();
    waiting = 10;
    pass(0);
    waiting = 0;
    pass(60);

    assertThat(server.ownedJobs()).isEmpty();
    assertThat(parallelism()).isEqualTo(2);
  }

  @Test
  void theMainJobGrowsIfAQuotaRefusesFurtherJobs() {
    retire();
    server.refuse("exceeded quota: few, requested: count/jobs.batch=1");
    waiting = 10;
    pass(1);

    assertThat(parallelism()).isEqualTo(4);
    assertThat(notices).singleElement().asString().contains("exceeded quota");
  }

  @Test
  void aScaledRunGrowsOnlyToItsNewLimit() {
    retire();
    pods.scale(3);
    waiting = 10;
    pass(1);

    assertThat(parallelism() + server.ownedJobs().size()).isEqualTo(3);
  }

  @Test
  void noPodLeavesWhileTheInputIsOpen() {
    sealed = false;
    assertNoPodLeaves();
  }

  @Test
  void noPodLeavesIfIdleOnesMayRunBackupAttempts() {
    speculate = true;
    assertNoPodLeaves();
  }

  @Test
  void noPodLeavesIfTheClusterWouldCountItAsFailed() {
    mainJob().getSpec().setPodFailurePolicy(null);
    assertNoPodLeaves();
  }

  @Test
  void noPodLeavesUnderKueue() {
    server.labelJob(Labels.QUEUE, "team");
    assertNoPodLeaves();
  }

  @Test
  void thePoolRetiresPodsAndSaysWhatScalingDoesUnderKueue() {
    server.deletePodsWithTheirJob();
    showPods();
    try (WorkerPool pool =
        new KubernetesWorkerPool(cluster, pods, new Listener(), pod -> false, Duration.ZERO)) {
      pool.tick(summary(), true, now);
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> {
            pool.tick(summary(), true, now.plus(IdlePods.IDLE_TIME));
            assertThat(pool.slots()).hasSize(2);
          });
      assertThat(pool.scale(4)).isEqualTo("4 pods");

      server.labelJob(Labels.QUEUE, "team");
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(pool.scale(4)).contains("Kueue requeues"));
    }
  }

  private void assertNoPodLeaves() {
    pass(600);
    assertThat(pods.slots()).isEmpty();
    assertThat(server.patches()).isEmpty();
  }

  private void retire() {
    pass(60);
    exitWithoutSlots();
    assertThat(running).containsOnlyKeys("a", "d");
  }

  private void start(String pod, Job job) {
    running.put(pod, 0);
    owners.put(pod, job.getMetadata().getName());
  }

  private void exitWithoutSlots() {
    pods.slots()
        .forEach((pod, slots) -> {
          if (slots == 0) {
            running.remove(pod);
            exited.add(pod);
            pods.judged(pod, /* excused= */ false);
          }
        });
    pass(0);
  }

  /** Reconciles now, and again after this time. */
  private void pass(int seconds) {
    showPods();
    reconcile();
    now = now.plusSeconds(seconds);
    reconcile();
  }

  private void reconcile() {
    JobSnapshot job = summary();
    ClusterJobSnapshot snapshot = cluster.look(pods.mainJob());
    pods.observe(job, now);
    assertThat(pods.reconcile(snapshot, job.workers().stream().map(it -> it.info()).toList(), now))
        .isTrue();
  }

  private void showPods() {
    List<String> all = new ArrayList<>();
    running.keySet().forEach(name -> all.add(pod(name, "{\"running\": {}}")));
    exited.forEach(name -> all.add(pod(name, "{\"terminated\": {\"exitCode\": 75}}")));
    server.show(all, List.of());
  }

  private String pod(String name, String state) {
    return """
    {"metadata": {"name": "%s", "labels": {"job-name": "%s"}}, "spec": {"containers": [{"name": "worker"}]},
     "status": {"containerStatuses": [{"name": "worker", "state": %s}]}}
    """
        .formatted(name, owners.getOrDefault(name, MAIN), state);
  }

  private JobSnapshot summary() {
    List<JobSnapshot.RegisteredWorker> workers = new ArrayList<>();
    running.forEach((id, items) ->
        workers.add(
            new JobSnapshot.RegisteredWorker(
                new WorkerInfo(id, "node", 1, "working", 0, items, 1, new TreeMap<>()), 0, 0)));
    int leased = running.values().stream().mapToInt(items -> items).sum();
    int known = leased + waiting;
    return new JobSnapshot(
        MAIN,
        "u1",
        1,
        Specs.speculating(Specs.of("{}"), speculate),
        new JobView(Phase.ACTIVE, "", false, false, 1),
        false,
        0,
        known,
        sealed ? known : -1,
        0,
        0,
        leased,
        0,
        0,
        0,
        0,
        0,
        "run",
        0,
        workers,
        0,
        0,
        List.of(),
        -1,
        SoloWaiters.NONE);
  }

  private Job mainJob() {
    return requireNonNull(server.job());
  }

  private int parallelism() {
    return mainJob().getSpec().getParallelism();
  }

  private final class Listener implements PoolListener {
    @Override
    public void contactLost(String workerId, String reason) {
      notices.add(reason);
    }

    @Override
    public void exited(String workerId, int exitCode) {}

    @Override
    public void line(String workerId, String line) {
      notices.add(line);
    }
  }
}
