package io.gleaner.coordinator.backend.kubernetes.client;

import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.ProgressDeadline;
import io.gleaner.coordinator.backend.kubernetes.TerminatedPod;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.ApiRequests;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.Permissions;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.TerminationWatch;
import io.gleaner.coordinator.backend.kubernetes.client.pool.KubernetesWorkerPool;
import io.gleaner.coordinator.backend.kubernetes.client.pool.PodKeeper;
import io.gleaner.coordinator.backend.kubernetes.client.pool.SizedPods;
import io.gleaner.coordinator.backend.kubernetes.client.pool.UniformPods;
import io.gleaner.coordinator.backend.kubernetes.client.redis.ProgramUploader;
import io.gleaner.coordinator.backend.kubernetes.client.redis.RedisServer;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ImageFacts;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodAdmission;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ProgramDelivery;
import io.gleaner.coordinator.backend.kubernetes.client.spec.RunPods;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodProblems;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.settings.HandlerSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The workers of a run in any image. The pool first finds out what the image contains, and then
 * hands over to a {@link KubernetesWorkerPool}. If the image lacks the worker program, the pool
 * keeps the program where pods can fetch it.
 */
final class AnyImagePool implements WorkerPool {
  private final KubernetesCluster cluster;
  private final PoolListener listener;
  private final ImageProbe probe;
  private final TerminationWatch terminations;
  private final ProgressDeadline standstill = new ProgressDeadline(ProgressDeadline.STALLED);
  private volatile RunPods pods;
  private volatile @Nullable KubernetesWorkerPool workers;
  private @Nullable ProgramUploader uploader;
  private @Nullable RedisServer programServer;
  private Backlog backlog = Backlog.EMPTY;
  private Optional<Size> largest = Optional.empty();
  private boolean probing;
  private boolean over;

  AnyImagePool(KubernetesCluster cluster, RunPods pods, PoolListener listener) {
    this.cluster = cluster;
    this.pods = pods;
    this.listener = listener;
    this.probe = new ImageProbe(cluster, pods, listener.notices());
    // This starts before an earlier run's pods are replaced, which removes the proof of their end.
    this.terminations =
        cluster.watchTerminations(
            pods.job().uid(),
            pod -> {
              if (pod.deleted()) {
                listener.gone(pod.name(), TerminatedPod.DELETED);
              }
            });
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    over = job.view().isOver();
    if (workers == null && ready && !over) {
      facts(job.view().suspended(), now).ifPresent(this::prepare);
    }
    withWorkers(pool -> pool.observe(backlog));
    withWorkers(pool -> pool.tick(job, ready, now));
    if (uploader != null) {
      boolean stalled = !over && uploader.isFailing() && status().atWork() == 0;
      if (stalled) {
        WorkerProblem.throwIfFatal(uploader.problems());
      }
      standstill.requireProgress(stalled, now);
    }
  }

  private Optional<ImageFacts> facts(boolean suspended, Instant now) {
    if (!probing) {
      ClusterJobSnapshot earlier = cluster.api().insist(() -> cluster.look(pods.job()));
      Optional<ImageFacts> known = factsOf(earlier);
      if (known.isPresent()) {
        return known;
      }
      // The earlier pods will be replaced anyway, and may leave no room for the probe.
      cluster.deleteEarlier(pods.job());
      probing = true;
    }
    return suspended ? Optional.empty() : probe.poll(now);
  }

  /** Returns the facts with which an earlier run has started workers in the same image. */
  private Optional<ImageFacts> factsOf(ClusterJobSnapshot earlier) {
    return Optional.ofNullable(earlier.job())
        .filter(job -> !earlier.finished() && !PodProblems.stalled(earlier.pods()))
        .filter(job -> Labels.worksOn(job, pods.name(), pods.job().uid()))
        .map(job -> job.getSpec().getTemplate())
        .filter(pod -> pods.image().equals(pod.getSpec().getContainers().get(0).getImage()))
        .map(pod -> pod.getMetadata().getAnnotations())
        .map(all -> all.get(Labels.IMAGE_FACTS))
        .map(ImageFacts::parse);
  }

  private void prepare(ImageFacts facts) {
    ClusterJob job =
        facts.hasWorker() && pods.settings().program().handler() == null
            ? usingWorkerOf(facts)
            : sendingProgram(facts);
    workers =
        new KubernetesWorkerPool(
            cluster,
            keeperOf(job),
            listener,
            terminations::sawDeletionOf,
            KubernetesWorkerPool.PATIENCE);
  }

  private PodKeeper keeperOf(ClusterJob job) {
    HandlerSettings handler = pods.settings().handler();
    if (!handler.hasItemSizes()) {
      return new UniformPods(cluster, job, listener.notices());
    }
    PodAdmission admission = cluster.admission();
    boolean hasServer = pods.settings().privateServer() || programServer != null;
    PodSizing sizing =
        new PodSizing(
            job,
            handler,
            admission.limits(),
            hasServer ? admission.serverResources(pods) : new ResourceRequirements());
    largest = Optional.of(sizing.largest());
    return sizing
        .fixedPods()
        .<PodKeeper>map(fixed -> new UniformPods(cluster, fixed, listener.notices()))
        .orElseGet(() -> new SizedPods(cluster, sizing, listener.notices()));
  }

  /** Returns pods that run the image's own worker, which must be of this release. */
  private ClusterJob usingWorkerOf(ImageFacts facts) {
    String own = PackagedFile.version(AnyImagePool.class)[0];
    String found = facts.version().isEmpty() ? "an earlier release" : facts.version();
    GleanerException.refuseIf(
        !found.equals(own),
        "The image %s has %s, but this is %s. Upgrade both to the same release, and give the new image a tag of its own."
            .formatted(pods.image(), found, own));
    return pods.forImage(facts);
  }

  private ClusterJob sendingProgram(ImageFacts facts) {
    Optional<String> obstacle = ProgramDelivery.obstacle(pods, facts).or(this::missingPermissions);
    if (obstacle.isPresent()) {
      throw GleanerException.configuration(obstacle.get());
    }
    boolean shared = pods.settings().privateServer();
    RedisServer server = shared ? privateServer() : RedisServer.ofProgram(cluster, pods.name());
    ProgramDelivery delivery = new ProgramDelivery(pods, facts, server.name());
    ClusterJob job = pods.forImage(facts, delivery);
    if (!shared) {
      cluster.admission().requireRoomForServer(pods, job);
    }
    programServer = shared ? null : server;
    Runnable requireServer = shared ? () -> {} : () -> server.deployFor(pods);
    uploader = new ProgramUploader(server, delivery.files(), requireServer, listener.notices());
    uploader.start();
    return job;
  }

  /** Returns the Job's private server for connecting to it, which does not take its id. */
  private RedisServer privateServer() {
    String password = pods.job().endpoints().ledger().getUserInfo().substring(":".length());
    return RedisServer.ofJob(cluster, pods.name(), new ClusterServer.Login("", password));
  }

  private Optional<String> missingPermissions() {
    if (pods.settings().privateServer()) {
      return Optional.empty();
    }
    ApiRequests api = cluster.api();
    return Optional.of(
            api.insist(() -> Permissions.missing(cluster.client(), Permissions.FOR_SERVER)))
        .filter(missing -> !missing.isEmpty())
        .map(missing -> api.permissionError(missing, "").getMessage())
        .map(sentence ->
            "The image %s is not based on Gleaner's, so its pods need a server that hands out Gleaner's program. %s"
                .formatted(pods.image(), sentence));
  }

  @Override
  public String scale(int count) {
    KubernetesWorkerPool pool = workers;
    pods = new RunPods(pods.job().withParallelism(count), pods.settings());
    return pool != null ? pool.scale(count) : count + (count == 1 ? " pod" : " pods");
  }

  @Override
  public Map<String, Integer> slots() {
    return Optional.ofNullable(workers).map(WorkerPool::slots).orElse(Map.of());
  }

  @Override
  public boolean expectsHosts(JobSnapshot seen) {
    KubernetesWorkerPool pool = workers;
    return pool != null && pool.expectsHosts(seen);
  }

  @Override
  public OptionalInt capacity() {
    return OptionalInt.of(pods.job().parallelism() * pods.settings().handler().concurrency());
  }

  @Override
  public void observe(Backlog latest) {
    backlog = latest;
  }

  @Override
  public Optional<Backlog.Growth> growth() {
    return Optional.ofNullable(workers).flatMap(WorkerPool::growth);
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    return largest.map(List::of);
  }

  @Override
  public Status status() {
    KubernetesWorkerPool pool = workers;
    return pool == null ? new Status(0, over, Optional.empty()) : pool.status();
  }

  @Override
  public void dismiss(Instant now) {
    withWorkers(pool -> pool.dismiss(now));
  }

  @Override
  public void settle(String workerId, WorkerEnd end, Instant now) {
    withWorkers(pool -> pool.settle(workerId, end, now));
  }

  @Override
  public void countExcused(String workerId, Instant now) {
    withWorkers(pool -> pool.countExcused(workerId, now));
  }

  @Override
  public void killAll() {
    probe.close();
    withWorkers(KubernetesWorkerPool::killAll);
  }

  @Override
  public void disown() {
    programServer = null;
    withWorkers(KubernetesWorkerPool::disown);
  }

  @Override
  public void close() {
    terminations.close();
    probe.close();
    if (uploader != null) {
      uploader.close();
    }
    withWorkers(KubernetesWorkerPool::close);
    if (programServer != null && pods.job().after().keep()) {
      try {
        programServer.deleteServer();
      } catch (GleanerException e) {
        say(
            "%s stays until the Kubernetes Job is deleted: %s"
                .formatted(programServer.name(), e.getMessage()));
      }
    }
  }

  private void withWorkers(Consumer<KubernetesWorkerPool> action) {
    Optional.ofNullable(workers).ifPresent(action);
  }

  private void say(String sentence) {
    listener.line("", sentence);
  }
}
