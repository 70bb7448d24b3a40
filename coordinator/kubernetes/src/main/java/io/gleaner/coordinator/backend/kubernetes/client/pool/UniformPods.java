package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps pods that are all alike, which the controller of the main Kubernetes Job creates, and
 * retires the idle ones near the end.
 */
public final class UniformPods implements PodKeeper {
  private final ReplacementJobs jobs;
  private final Notices notices;
  private final SurplusPods surplus = new SurplusPods();
  private final IdlePods idle = new IdlePods();
  private PodReplacements replacements;

  /** The run's -p, or the number of pods that it was scaled to. */
  private int limit;

  /** Whether the number of pods was ever changed. Until then, the controller alone keeps it. */
  private boolean resized;

  /** Whether pods were retired for being idle. The controller then delays new ones for minutes. */
  private boolean retired;

  public UniformPods(KubernetesCluster cluster, ClusterJob job, Notices notices) {
    this.jobs = new ReplacementJobs(cluster, job);
    this.notices = notices;
    this.limit = job.parallelism();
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
  public void observe(JobSnapshot job, Instant now) {
    idle.observe(job, now);
  }

  @Override
  public boolean reconcile(ClusterJobSnapshot snapshot, List<WorkerInfo> workers, Instant now) {
    if (!replacements.reconcile(snapshot.pods())) {
      replacements = newReplacements();
      return false;
    }
    int wanted = mayRetirePods(snapshot) ? Math.min(limit, idle.needed()) : limit;
    // Until an ended pod is handled, it is not known which Kubernetes Job has one pod too many.
    if ((resized || wanted < limit) && snapshot.job() != null && !isUndecided(snapshot.pods())) {
      resized = true;
      retired |= wanted < limit;
      int pods = surplus.reconcile(wanted, snapshot.pods(), workers);
      replacements.scale(pods, snapshot.pods(), /* inOwnJobs= */ retired);
    }
    return true;
  }

  /** An old cluster drops the failure policy, and would count each retired pod as a failure. */
  private boolean mayRetirePods(ClusterJobSnapshot snapshot) {
    return snapshot.job() != null
        && snapshot.job().getSpec().getPodFailurePolicy() != null
        && !isRequeuedByScaling(snapshot);
  }

  @Override
  public void scale(int pods) {
    limit = pods;
    resized = true;
  }

  @Override
  public boolean isRequeuedByScaling(ClusterJobSnapshot snapshot) {
    return snapshot.job() != null && Labels.isQueued(snapshot.job());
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
  public void finish(ClusterJobSnapshot snapshot) {
    replacements.forget();
  }
}
