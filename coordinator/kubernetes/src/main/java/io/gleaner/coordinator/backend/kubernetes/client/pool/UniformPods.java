package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.status.JobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.ledger.WorkerInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps pods that are all alike, which the controller of the main Kubernetes Job creates. */
public final class UniformPods implements PodKeeper {
  private final ReplacementJobs jobs;
  private final Consumer<String> notices;
  private final SurplusPods surplus = new SurplusPods();
  private PodReplacements replacements;

  /** The number of pods that the run was scaled to, or null if it never was. */
  private @Nullable Integer scaledTo;

  public UniformPods(KubernetesCluster cluster, ClusterJob job, Consumer<String> notices) {
    this.jobs = new ReplacementJobs(cluster, job);
    this.notices = notices;
    this.replacements = newReplacements();
  }

  private PodReplacements newReplacements() {
    return new PodReplacements(jobs, mainJob().name().value(), mainJob().parallelism(), notices);
  }

  @Override
  public ClusterJob mainJob() {
    return jobs.job();
  }

  @Override
  public void adopt() {
    replacements.adopt();
  }

  @Override
  public boolean reconcile(JobSnapshot snapshot, List<WorkerInfo> workers, Instant now) {
    if (!replacements.reconcile(snapshot.pods())) {
      replacements = newReplacements();
      return false;
    }
    // Until an ended pod is handled, it is not known which Kubernetes Job has one pod too many.
    if (scaledTo != null && snapshot.job() != null && !isUndecided(snapshot.pods())) {
      replacements.scale(surplus.reconcile(scaledTo, snapshot.pods(), workers));
    }
    return true;
  }

  @Override
  public void scale(int pods) {
    scaledTo = pods;
  }

  @Override
  public Map<String, Integer> slots() {
    return surplus.slots();
  }

  @Override
  public void judged(String pod, boolean excused) {
    replacements.judged(pod, excused);
  }

  @Override
  public void countExcused(String pod) {
    replacements.countExcused(pod);
  }

  @Override
  public boolean isUndecided(List<PodState> pods) {
    return replacements.isUndecided(pods);
  }

  @Override
  public Optional<String> failure() {
    return replacements.isLimitExceeded()
        ? Optional.of(PodReplacements.BACKOFF_LIMIT_EXCEEDED)
        : Optional.empty();
  }

  @Override
  public void withdraw() {
    replacements.withdraw();
  }

  @Override
  public void finish(JobSnapshot snapshot) {
    replacements.forget();
  }
}
