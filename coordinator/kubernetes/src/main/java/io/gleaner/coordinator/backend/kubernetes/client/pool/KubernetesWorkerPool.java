package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ProgressDeadline;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobWatcher;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.report.WorkerLine;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The workers of a run on Kubernetes. This class creates and deletes the main Kubernetes Job, and
 * leaves the pods to a {@link PodKeeper}.
 */
public final class KubernetesWorkerPool implements WorkerPool {
  /**
   * How long a finished run waits for its last pods, whose node may be lost, and for an unreachable
   * cluster to delete the Job.
   */
  public static final Duration PATIENCE = Duration.ofSeconds(30);

  private final KubernetesCluster cluster;
  private final ClusterJob job;
  private final PoolListener listener;
  private final Set<String> images = new HashSet<>();
  private final Predicate<String> knownDead;
  private final Duration patience;
  private final PodKeeper pods;
  private ClusterJobWatcher watcher;
  private final ProgressDeadline standstill = new ProgressDeadline(ProgressDeadline.STALLED);
  private volatile boolean begun;
  private boolean over;
  private boolean suspended;

  /** True while pods that die are to be replaced. */
  private boolean active;

  /** The lowest number of finished items that this run has seen. */
  private long doneBefore = Long.MAX_VALUE;

  /** True if a pod has finished items, but its node has not yet reported the pod's image. */
  private boolean awaitsImage;

  private Instant now = Instant.MIN;

  /**
   * When to stop waiting for pods. A pod on a lost node stays listed forever, and its leases expire
   * by themselves.
   */
  private Instant givenUpAt = Instant.MAX;

  private volatile boolean deleted;

  public KubernetesWorkerPool(
      KubernetesCluster cluster,
      PodKeeper pods,
      PoolListener listener,
      Predicate<String> knownDead,
      Duration patience) {
    this.cluster = cluster;
    this.pods = pods;
    this.job = pods.mainJob();
    this.listener = listener;
    this.knownDead = knownDead;
    this.patience = patience;
    this.watcher = new ClusterJobWatcher(() -> cluster.look(job), knownDead, listener);
  }

  @Override
  public void observe(Backlog backlog) {
    pods.observe(backlog);
  }

  @Override
  public Optional<Backlog.Growth> growth() {
    return pods.growth();
  }

  @Override
  public void settle(String workerId, WorkerEnd end, Instant time) {
    // The cluster's controller replaces a lost pod by itself.
    if (!(end instanceof WorkerEnd.ContactLost)) {
      pods.judged(workerId, end instanceof WorkerEnd.Excused);
    }
  }

  @Override
  public String scale(int count) {
    pods.scale(count);
    String phrase = count + (count == 1 ? " pod" : " pods");
    return pods.isRequeuedByScaling(watcher.snapshot())
        ? phrase
            + ". Kueue requeues a Job whose parallelism changes, so all its pods stop and wait to be admitted again"
        : phrase;
  }

  @Override
  public Map<String, Integer> slots() {
    return pods.slots();
  }

  @Override
  public void countExcused(String workerId, Instant time) {
    pods.countExcused(workerId);
  }

  /**
   * Deletes the Kubernetes Job and creates it again, because a failed Job never starts pods again.
   */
  private void resubmit() {
    listener.line(
        "", "the Kubernetes Job counted a pod that an item may have killed: creating it again.");
    watcher.close();
    cluster.api().insist(() -> cluster.delete(job, DeletionPropagation.FOREGROUND));
    watcher = new ClusterJobWatcher(() -> cluster.look(job), knownDead, listener);
    cluster.submit(job);
    watcher.start();
  }

  @Override
  public void tick(JobSnapshot seen, boolean ready, Instant time) {
    now = time;
    boolean wanted = seen.view().suspended();
    boolean toTell = begun ? wanted != suspended : ready;
    if (toTell && !seen.view().isOver() && !over && !deleted) {
      tell(wanted);
    }
    if (seen.view().isOver() && !over) {
      over = true;
      givenUpAt = now.plus(patience);
    }
    active = !seen.ended() && !deleted && !suspended;
    var workers = seen.workers().stream().map(JobSnapshot.RegisteredWorker::info).toList();
    pods.observe(seen, now);
    reportImages(seen);
    if (active && !pods.reconcile(watcher.snapshot(), workers, now)) {
      resubmit();
    }
    if (awaitsMainJob() && watcher.snapshot().running() == 0) {
      pods.finish(watcher.snapshot());
    }
    if (watcher.seen() && watcher.snapshot().job() == null && !over && !deleted) {
      throw GleanerException.permanent(
          "The Kubernetes Job %s is gone: it was deleted from the cluster. What is done is kept; repeat the command to continue."
              .formatted(job.name()));
    }
    if (active && !over) {
      Cluster.WorkerProblem.throwIfFatal(watcher.snapshot().problems());
    }
    boolean stalled = !over && !deleted && !suspended && watcher.snapshot().stalled();
    standstill.requireProgress(stalled, time);
  }

  /** Tells the run what the image's tag stands for, so that it notices when the tag has moved. */
  private void reportImages(JobSnapshot seen) {
    if (job.pod().applied()) {
      return;
    }
    ClusterJobSnapshot snapshot = watcher.snapshot();
    snapshot.pods().stream()
        .filter(pod -> !pod.deleted())
        .flatMap(pod -> pod.imageDigest().stream())
        .filter(images::add)
        .forEach(digest -> listener.line("", new WorkerLine.Image("Kubernetes", digest).line()));
    doneBefore = Math.min(doneBefore, seen.done());
    awaitsImage = images.isEmpty() && seen.done() > doneBefore && snapshot.notEnded() > 0;
  }

  /** A main Job without pods needs one in order to finish, and that pod needs the run's servers. */
  private boolean awaitsMainJob() {
    return begun
        && over
        && job.after().keep()
        && job.parallelism() == 0
        && !watcher.snapshot().finished();
  }

  @Override
  public boolean expectsHosts(JobSnapshot seen) {
    return watcher.snapshot().notEnded() > Math.max(1, seen.workers().size());
  }

  @Override
  public Status status() {
    ClusterJobSnapshot snapshot = watcher.snapshot();
    // While the Job is being deleted its controller may still replace a pod that has stopped.
    long leaving = Math.max(snapshot.notEnded(), snapshot.job() == null ? 0 : 1);
    long running = Math.max(snapshot.running(), awaitsMainJob() || awaitsImage ? 1 : 0);
    long atWork = now.isAfter(givenUpAt) ? 0 : deleted ? leaving : running;
    Optional<String> exceeded = Optional.of(PodReplacements.BACKOFF_LIMIT_EXCEEDED);
    if (active
        && !deleted
        && snapshot.failure().equals(exceeded)
        && pods.isUndecided(snapshot.pods())) {
      return new Status(atWork, false, Optional.empty());
    }
    boolean finished = over || snapshot.finished();
    Optional<String> failure = deleted ? Optional.empty() : pods.failure().or(snapshot::failure);
    return new Status(atWork, finished, failure);
  }

  /** Creates the Kubernetes Job if necessary, and suspends or resumes it. */
  private void tell(boolean suspend) {
    if (!begun) {
      // This is set first, because the Job may be created even if no answer arrives.
      begun = true;
      if (!cluster.submit(job, listener.notices())) {
        pods.adopt();
      }
      watcher.start();
    }
    if (suspend) {
      pods.withdraw();
    }
    if (!cluster.suspend(job.name(), job.uid(), suspend)) {
      listener.line(job.name().value(), Cluster.NO_SUSPENSION);
    }
    suspended = suspend;
  }

  @Override
  public void dismiss(Instant time) {
    now = time;
    if (begun && !deleted) {
      boolean going = delete(DeletionPropagation.FOREGROUND);
      givenUpAt = going ? now.plus(job.pod().grace()).plus(patience) : Instant.MIN;
      watcher.lookAgain();
    }
  }

  @Override
  public void killAll() {
    if (begun && !deleted) {
      deleteNow(DeletionPropagation.BACKGROUND);
    }
  }

  @Override
  public void disown() {
    begun = false;
  }

  @Override
  public void close() {
    try (ClusterJobWatcher closing = watcher) {
      boolean ended = over || watcher.snapshot().finished();
      if (begun && !deleted && !(ended && job.after().keep())) {
        if (delete(DeletionPropagation.BACKGROUND) && !ended) {
          awaitStoppedPods();
        }
      } else if (begun && !deleted) {
        pods.finish(watcher.snapshot());
      }
    }
  }

  /**
   * Lets the pods of a run that ends with an error return their items before its server stops.
   * Otherwise the next run would have to wait for their leases.
   */
  private void awaitStoppedPods() {
    StopSignal timeout = new StopSignal(job.pod().grace());
    boolean waiting = true;
    while (waiting && watcher.snapshot().running() > 0) {
      waiting = timeout.pause(Duration.ofMillis(200));
    }
  }

  /**
   * Deletes the Kubernetes Job, and returns whether that worked. It retries with its own timeout,
   * because the run may already be stopping.
   */
  private boolean delete(DeletionPropagation how) {
    try {
      new RetryLoop(new StopSignal(patience), listener.notices())
          .insist(() -> cluster.delete(job, how));
      deleted = true;
      return true;
    } catch (GleanerException e) {
      return deleteNow(how);
    }
  }

  /** Tries once to delete the Kubernetes Job, and reports a failure to the user. */
  private boolean deleteNow(DeletionPropagation how) {
    deleted = true;
    try {
      cluster.delete(job, how);
      return true;
    } catch (GleanerException e) {
      listener.line(
          job.name().value(),
          "the Kubernetes Job %s could not be deleted: %s".formatted(job.name(), e.getMessage()));
      return false;
    }
  }
}
