package io.gleaner.coordinator.backend.kubernetes.client.redis;

import static java.util.Objects.requireNonNullElseGet;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterNames;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Forward;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Login;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.spec.RunPods;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ServerResources;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodProblems;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.controller.cronjob.CronJob.ObservedJob.State;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A Redis that a run starts in the namespace. It is either the Job's private server, or it only
 * hands out the worker program.
 *
 * @param name the name of its StatefulSet, Service and Secret
 */
public record RedisServer(KubernetesCluster cluster, JobName job, String name, Login login)
    implements ClusterServer {

  public static RedisServer ofJob(KubernetesCluster cluster, JobName job, Login login) {
    return new RedisServer(cluster, job, ClusterServer.name(job), login);
  }

  /** Returns a server for the program alone. It takes the place of one that a killed run left. */
  public static RedisServer ofProgram(KubernetesCluster cluster, JobName job) {
    return new RedisServer(cluster, job, ClusterNames.of("gleaner-program", job), Login.random());
  }

  @Override
  public void deploy(ClusterJob workers, RunSettings settings, Notices notices) {
    ServerResources resources = resources(new RunPods(workers, settings), notices);
    StatefulSet server = insist(() -> named().get());
    if (server == null) {
      StatefulSet stopped = resources.statefulSet(0, offeredClaim(resources, notices), List.of());
      // It starts without a pod, because the objects that the pod needs name it as their owner.
      server = insist(() -> requireNonNullElseGet(named().get(), () -> resource(stopped).create()));
    }
    GleanerException.refuseIf(
        !isOurs(server),
        "Namespace %s has a server for a job %s that was started from another machine or state folder. Choose another --job name, or delete that job's data: kubectl -n %1$s delete statefulset %s"
            .formatted(cluster.client().getNamespace(), job, name));
    List<OwnerReference> owner = List.of(ServerResources.reference(server));
    Optional<String> claim = ServerResources.claimOf(server);
    if (claim.isPresent()) {
      var wanted = resource(resources.claim(claim.get(), owner));
      insist(() -> requireNonNullElseGet(wanted.get(), wanted::create));
    }
    apply(resources.secret(owner));
    apply(resources.service(owner));
    StatefulSet started = resources.statefulSet(1, claim, List.of());
    // A new annotation would replace the pod of an earlier release, which may hold the only data.
    podAnnotations(started).retainAll(podAnnotations(server));
    apply(started);
  }

  private static Set<String> podAnnotations(StatefulSet server) {
    return server.getSpec().getTemplate().getMetadata().getAnnotations().keySet();
  }

  private ServerResources resources(RunPods workers, Notices notices) {
    PodSpec pod = ServerResources.basePod(workers.settings().server());
    cluster.admission().fitServer(pod, notices);
    return new ServerResources(name, login, workers, pod);
  }

  /**
   * Returns the name for a claim if the cluster offers a volume, and warns otherwise. A Role cannot
   * allow listing storage classes, but a dry run shows which one a claim would get.
   */
  private Optional<String> offeredClaim(ServerResources resources, Notices notices) {
    // The claim of a deleted server may still exist, and must not be used again.
    String claim = name + "-" + UUID.randomUUID().toString().substring(0, 8);
    String reason = "The cluster has no default storage class; --server-storage-class names one.";
    try {
      var dryRun = resource(resources.claim(claim, List.of())).dryRun();
      if (insist(dryRun::create).getSpec().getStorageClassName() != null) {
        return Optional.of(claim);
      }
    } catch (StoppedException e) {
      throw e;
    } catch (GleanerException e) {
      reason = e.getMessage();
    }
    notices.say(
        "warning: the server of job %s gets no volume, so the job's progress is lost if its pod is deleted, and the pod keeps running until the job is deleted. %s"
            .formatted(job, reason));
    return Optional.empty();
  }

  /** Creates a server for the program, which is deleted with the workers' Kubernetes Job. */
  public void deployFor(RunPods workers) {
    Job owner = insist(() -> workersJob().get());
    if (owner == null || owner.isMarkedForDeletion()) {
      return;
    }
    StatefulSet server = insist(() -> named().get());
    if (server == null
        || !isOurs(server)
        || !server.hasOwnerReferenceFor(owner)
        || server.getSpec().getReplicas() == 0) {
      ServerResources resources = resources(workers, Notices.NONE);
      List<OwnerReference> job = List.of(ServerResources.reference(owner));
      // The pod starts last, or it might read the password of an earlier run.
      StatefulSet stopped = apply(resources.statefulSet(0, Optional.empty(), job));
      apply(resources.secret(List.of(ServerResources.reference(stopped))));
      apply(resources.service(List.of(ServerResources.reference(stopped))));
      apply(resources.statefulSet(1, Optional.empty(), job));
    }
  }

  @Override
  public void start() {
    scale(1);
  }

  @Override
  public void stop() {
    if (find().flatMap(ServerResources::claimOf).isPresent()) {
      scale(0);
    }
  }

  private void scale(int replicas) {
    String patch = "{\"spec\":{\"replicas\":%s}}".formatted(replicas);
    insist(() -> named().patch(PatchContext.of(PatchType.JSON_MERGE), patch));
  }

  @Override
  public State look() {
    return cluster
        .api()
        .once(() -> {
          StatefulSet server = named().get();
          return server == null || !isOurs(server) ? State.GONE : state(server);
        });
  }

  private State state(StatefulSet server) {
    KubernetesClient client = cluster.client();
    List<Pod> pods =
        client.resources(Pod.class).withLabel(ServerResources.LABEL, name).list().getItems();
    List<PodState> states = pods.stream().map(PodState::new).toList();
    // Until the controller has seen the latest change, it may still be about to delete the pod.
    boolean upToDate =
        server.getStatus() != null
            && Objects.equals(
                server.getStatus().getObservedGeneration(), server.getMetadata().getGeneration())
            && Objects.equals(server.getStatus().getUpdatedReplicas(), 1);
    return new State(
        /* exists= */ true,
        upToDate && states.stream().anyMatch(pod -> pod.running() && !pod.deleted()),
        PodProblems.ofServer(
            states,
            pods.isEmpty()
                ? ClusterJobSnapshot.events(client, server, "FailedCreate")
                : List.of()));
  }

  @Override
  public Workers workers() {
    ClusterJobSnapshot workers =
        insist(() ->
            ClusterJobSnapshot.of(
                cluster.client(), workersJob().get(), Map.of(Labels.JOB, job.value())));
    boolean podsLeft = workers.notEnded() > 0;
    // After one pod has succeeded the controller starts no more, and marks the Job complete later.
    boolean finishing = !podsLeft && workers.pods().stream().anyMatch(PodState::succeeded);
    if (isOfGleaner(workers.job()) && !workers.finished() && !finishing) {
      return Workers.ACTIVE;
    }
    return podsLeft ? Workers.LEAVING : Workers.NONE;
  }

  @Override
  public Forward forward() {
    return PortForward.open(cluster, name + "-0", ServerResources.PORT);
  }

  @Override
  public void delete() {
    StatefulSet server = insist(() -> named().get());
    // The workers of this name may belong to the other server.
    if (server != null && !isOurs(server)) {
      return;
    }
    if (server != null && isOfGleaner(insist(() -> workersJob().get()))) {
      insist(() -> workersJob().withPropagationPolicy(DeletionPropagation.BACKGROUND).delete());
    }
    deleteServer();
  }

  /** Deletes the server and leaves the workers alone. */
  public void deleteServer() {
    if (find().isPresent()) {
      insist(() -> named().withPropagationPolicy(DeletionPropagation.BACKGROUND).delete());
    }
  }

  private Optional<StatefulSet> find() {
    return Optional.ofNullable(insist(() -> named().get())).filter(this::isOurs);
  }

  private boolean isOurs(StatefulSet server) {
    return login.id().equals(server.getMetadata().getAnnotations().get(ServerResources.ID));
  }

  private static boolean isOfGleaner(@Nullable Job workers) {
    return workers != null
        && Objects.equals(workers.getMetadata().getLabels().get(Labels.MANAGED_BY), Labels.GLEANER);
  }

  private <T extends HasMetadata> T apply(T wanted) {
    return insist(
        () -> resource(wanted).fieldManager(Labels.GLEANER).forceConflicts().serverSideApply());
  }

  private <T extends HasMetadata> Resource<T> resource(T object) {
    return cluster.client().resource(object);
  }

  private Resource<StatefulSet> named() {
    return cluster.client().resources(StatefulSet.class).withName(name);
  }

  private Resource<Job> workersJob() {
    return cluster.client().resources(Job.class).withName(job.value());
  }

  private <T> T insist(Supplier<T> request) {
    return cluster.api().insist(request);
  }
}
