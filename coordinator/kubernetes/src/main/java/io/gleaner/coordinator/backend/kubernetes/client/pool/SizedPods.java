package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.pool.SizedPod.Stage;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSize;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobWatcher;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodProblems;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.coordinator.backend.sharing.SizeGroup;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.resources.ItemResources;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the pods that a {@link PodPlanner} wants for items that differ in their needs.
 *
 * <p>Each pod has a Kubernetes Job of its own, because the pods of one Job are all alike, and its
 * controller chooses which of them to remove. The main Job has no pods but owns the others, so
 * whatever deletes it deletes them too.
 */
public final class SizedPods implements PodKeeper {
  /**
   * How long an item waits for a pod with more memory. The wait is limited because the cluster
   * might have no node that large. Two turns leave time for another pod to give way.
   */
  private static final Duration GROWTH_WAIT = PodPlanner.TURN.multipliedBy(2);

  private final KubernetesCluster cluster;
  private final PodSizing sizing;
  private final PodPlanner planner;
  private final ReplacementJobs jobs;
  private final Notices notices;
  private final Set<String> told = new HashSet<>();

  /** Maps the name of each ended pod that has been classified to whether it is excused. */
  private final Map<String, Boolean> verdicts = new HashMap<>();

  private final Set<String> failed = new HashSet<>();
  private final Set<String> disrupted = new HashSet<>();
  private final Set<String> leaving = new HashSet<>();
  private Map<String, SizedPod> podsByJob = Map.of();
  private Map<String, Long> doneByWorker = Map.of();
  private Backlog backlog = Backlog.EMPTY;
  private Optional<String> jobFailure = Optional.empty();
  private Instant due = Instant.MIN;
  private int limit;
  private boolean finished;

  public SizedPods(KubernetesCluster cluster, PodSizing sizing, Notices notices) {
    ClusterJob smallest = sizing.pods(sizing.smallestPod());
    this.cluster = cluster;
    this.sizing = sizing;
    this.planner = new PodPlanner(sizing);
    this.jobs = new ReplacementJobs(cluster, smallest.withParallelism(0));
    this.notices = notices;
    this.limit = smallest.parallelism();
  }

  @Override
  public ClusterJob mainJob() {
    return jobs.job();
  }

  /** Deletes the Jobs that have failed meanwhile, because repeating a command is a new attempt. */
  @Override
  public void adopt() {
    for (Job job :
        jobs.resize(0, 0)
            .map(main -> cluster.api().insist(() -> jobs.ownedBy(main)))
            .orElse(List.of())) {
      if (stateOf(job).failure().isPresent()) {
        jobs.deleteReplacement(job.getMetadata().getName());
      }
    }
  }

  @Override
  public void observe(Backlog latest) {
    backlog = latest;
  }

  @Override
  public boolean reconcile(ClusterJobSnapshot snapshot, List<WorkerInfo> workers, Instant now) {
    Job main = snapshot.job();
    if (main == null || main.isMarkedForDeletion() || now.isBefore(due)) {
      return true;
    }
    due = now.plus(ClusterJobWatcher.interval(snapshot));
    try {
      Map<String, List<PodState>> pods = byJob(snapshot);
      update(cluster.api().once(() -> jobs.ownedBy(main)), pods, workers, now);
      PodPlanner.Plan plan = planner.plan(backlog, List.copyOf(podsByJob.values()), limit, now);
      for (SizedPod pod : plan.retire()) {
        if (pod.isPending()) {
          jobs.deleteReplacement(pod.job());
        } else {
          pods.getOrDefault(pod.job(), List.of()).forEach(it -> leaving.add(it.name()));
        }
      }
      for (PodSize size : plan.start()) {
        new ReplacementJobs(cluster, sizing.pods(size).withParallelism(limit))
            .createReplacement(main);
      }
    } catch (GleanerException e) {
      if (e instanceof StoppedException || e.kind() == ErrorKind.CONFIGURATION) {
        throw e;
      }
      // The watcher reports an outage. A quota on Jobs must not stop the pods that exist.
      if (e.kind() != ErrorKind.TRANSIENT && told.add("refusal")) {
        notices.say("no more pods can be added for now: " + e.getMessage());
      }
    }
    return true;
  }

  private void update(
      List<Job> owned, Map<String, List<PodState>> pods, List<WorkerInfo> workers, Instant now) {
    Map<String, WorkerInfo> byId =
        workers.stream().collect(Collectors.toMap(WorkerInfo::id, it -> it));
    Map<String, SizedPod> current = new TreeMap<>();
    for (Job job : owned) {
      String name = job.getMetadata().getName();
      List<PodState> own = pods.getOrDefault(name, List.of());
      own.forEach(this::countFailure);
      Stage stage = stageOf(own, byId);
      if (own.stream().noneMatch(PodState::live) && own.stream().noneMatch(this::awaitsVerdict)) {
        if (own.isEmpty()
            ? stateOf(job).finished()
            : own.stream().anyMatch(this::endedBlamelessly)) {
          jobs.deleteReplacement(name);
          continue;
        }
        jobFailure = jobFailure.or(stateOf(job)::failure);
      }
      SizedPod earlier = podsByJob.get(name);
      SizedPod pod =
          earlier == null
              ? new SizedPod(name, PodSizing.sizeOf(job), stage, now, now)
              : earlier.seenIn(stage, now);
      current.put(name, pod);
      if (pod.isOverdue(now)) {
        reportBlocked(job, pod.size(), own);
      }
    }
    podsByJob = current;
    doneByWorker = workers.stream().collect(Collectors.toMap(WorkerInfo::id, WorkerInfo::done));
  }

  private Stage stageOf(List<PodState> pods, Map<String, WorkerInfo> workers) {
    PodState pod = pods.stream().filter(PodState::live).findAny().orElse(null);
    if (pod == null) {
      // After a failure, the Job's controller starts another pod when its back-off is over.
      return pods.isEmpty() ? Stage.BLOCKED : Stage.STARTING;
    }
    if (leaving.contains(pod.name())) {
      return Stage.LEAVING;
    }
    WorkerInfo worker = workers.get(pod.name());
    if (worker != null) {
      boolean busy =
          worker.running() > 0 || worker.done() > doneByWorker.getOrDefault(pod.name(), 0L);
      return busy ? Stage.BUSY : Stage.IDLE;
    }
    if (pod.running()) {
      return Stage.IDLE;
    }
    return pod.unschedulable().isPresent() ? Stage.BLOCKED : Stage.STARTING;
  }

  private boolean awaitsVerdict(PodState pod) {
    return pod.terminated().isPresent() && !pod.deleted() && !verdicts.containsKey(pod.name());
  }

  private boolean endedBlamelessly(PodState pod) {
    return pod.deleted()
        || pod.disrupted()
        || pod.succeeded()
        || verdicts.getOrDefault(pod.name(), false)
        || pod.terminated()
            .filter(end -> Objects.equals(end.getExitCode(), ExitCode.STOPPED.code()))
            .isPresent();
  }

  /** Applies the back-off limit to the whole run, because each Job counts only its own pods. */
  private void countFailure(PodState pod) {
    if (pod.disrupted()) {
      disrupted.add(pod.name());
    } else if (pod.ended() && !awaitsVerdict(pod) && !endedBlamelessly(pod)) {
      failed.add(pod.name());
    }
  }

  private void reportBlocked(Job job, PodSize size, List<PodState> pods) {
    Optional<Backlog.Waiting> largest =
        backlog.next().stream()
            .filter(item -> size.takes(item.needs().size()))
            .max(Comparator.comparing(item -> item.needs().size(), SizeGroup.ASCENDING));
    if (largest.isEmpty() || !told.add(size.least().toString())) {
      return;
    }
    Stream<String> reasons =
        pods.isEmpty()
            ? cluster
                .api()
                .once(() -> ClusterJobSnapshot.events(cluster.client(), job, "FailedCreate"))
                .stream()
            : pods.stream().flatMap(pod -> pod.unschedulable().stream());
    notices.say(
        "item %s waits for a pod with %s, which the cluster has not started: %s Items that fit in other pods go on."
            .formatted(
                largest.get().index() + 1,
                ItemResources.describe(size.capacity()),
                PodProblems.sentence(
                    reasons.reduce((earlier, later) -> later).orElse("it is not admitted yet"))));
  }

  private static ClusterJobSnapshot stateOf(Job job) {
    return new ClusterJobSnapshot(job, List.of(), List.of());
  }

  private static Map<String, List<PodState>> byJob(ClusterJobSnapshot snapshot) {
    return snapshot.pods().stream().collect(Collectors.groupingBy(pod -> pod.job().orElse("")));
  }

  @Override
  public Optional<Backlog.Growth> growth() {
    return Optional.of(new Backlog.Growth(List.of(sizing.largest()), GROWTH_WAIT.toMillis()));
  }

  @Override
  public void scale(int pods) {
    limit = pods;
  }

  @Override
  public Map<String, Integer> slots() {
    return leaving.stream().collect(Collectors.toMap(pod -> pod, pod -> 0));
  }

  @Override
  public void judged(String pod, boolean excused) {
    verdicts.put(pod, excused);
    leaving.remove(pod);
  }

  @Override
  public void countExcused(String pod) {
    if (!disrupted.contains(pod)) {
      notices.say(WorkerPool.countedSentence(pod));
      failed.add(pod);
    }
  }

  @Override
  public Optional<String> failure() {
    return failed.size() > mainJob().backoffLimit()
        ? Optional.of(PodReplacements.BACKOFF_LIMIT_EXCEEDED)
        : jobFailure;
  }

  @Override
  public void withdraw() {
    jobs.listReplacements().forEach(jobs::deleteReplacement);
  }

  /**
   * Deletes the pods that have not started, and gives the main Job one, which sees the end and
   * exits.
   */
  @Override
  public void finish(ClusterJobSnapshot snapshot) {
    if (finished) {
      return;
    }
    finished = true;
    Map<String, List<PodState>> pods = byJob(snapshot);
    for (String name : jobs.listReplacements()) {
      if (pods.getOrDefault(name, List.of()).stream().noneMatch(it -> it.running() || it.ended())) {
        jobs.deleteReplacement(name);
      }
    }
    jobs.resize(1, 0);
  }
}
