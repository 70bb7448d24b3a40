package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.StatusDetails;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.launch.WorkerListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.cluster.Cluster;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterAddress;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterJobState;
import io.gleaner.coordinator.launch.cluster.Cluster.ClusterWorker;
import io.gleaner.coordinator.launch.cluster.ClusterJob;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A namespace of a Kubernetes cluster, and the Jobs of workers in it. */
record KubernetesCluster(
    KubernetesClient client, ApiRequests api, ClusterAddress address, ApiProxy proxy)
    implements Cluster {
  @Override
  public void check(ClusterJob job) {
    String missing = api.insist(() -> Permissions.missing(client));
    if (!missing.isEmpty()) {
      throw api.noRight(missing, "");
    }
    Job there = api.insist(() -> named(job).get());
    if (there == null) {
      api.insist(() -> client.resource(JobResources.of(job)).dryRun().create());
    } else {
      requireOurs(there);
    }
  }

  @Override
  public WorkerPool pool(ClusterJob job, WorkerListener listener) {
    return new KubernetesWorkerPool(this, job, listener, KubernetesWorkerPool.PATIENCE);
  }

  @Override
  public boolean submit(ClusterJob job) {
    Job wanted = JobResources.of(job);
    Job there = api.insist(() -> named(job).get());
    boolean same = there != null && same(requireOurs(there), wanted);
    if (there != null && !same) {
      // What an earlier run has left.
      api.insist(() -> named(job).withPropagationPolicy(DeletionPropagation.FOREGROUND).delete());
      awaitGone(job);
    }
    Job owner = same && there != null ? there : api.insist(() -> create(job, wanted));
    // Its pods wait for the Secret, which can only be its own once it is there.
    var secret = client.resource(JobResources.secret(job, owner)).fieldManager(Labels.GLEANER);
    api.insist(() -> secret.forceConflicts().serverSideApply());
    return !same;
  }

  /** An earlier try may have made it, and its answer been lost. */
  private Job create(ClusterJob job, Job wanted) {
    Job made = named(job).get();
    return made != null && same(made, wanted) ? made : client.resource(wanted).create();
  }

  private static boolean same(Job there, Job wanted) {
    Map<String, String> is = there.getMetadata().getAnnotations();
    Map<String, String> should = wanted.getMetadata().getAnnotations();
    return there.getMetadata().getDeletionTimestamp() == null
        && !new JobSnapshot(there, List.of(), List.of()).finished()
        && Objects.equals(is.get(Labels.UID), should.get(Labels.UID))
        && Objects.equals(is.get(Labels.DIGEST), should.get(Labels.DIGEST));
  }

  private Job requireOurs(Job there) {
    String maker = there.getMetadata().getLabels().get(Labels.MANAGED_BY);
    GleanerException.refuseIf(
        !Objects.equals(maker, Labels.GLEANER),
        ("There is a Kubernetes Job %s in namespace %s that Gleaner has not made: delete it, or"
                + " choose another name (--job).")
            .formatted(there.getMetadata().getName(), client.getNamespace()));
    return there;
  }

  private void awaitGone(ClusterJob job) {
    long deadline = System.nanoTime() + job.pod().grace().plusSeconds(60).toNanos();
    while (api.insist(() -> named(job).get()) != null) {
      if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted()) {
        throw GleanerException.permanent(
            ("The Kubernetes Job %s of an earlier run does not go away: see what holds it (kubectl"
                    + " -n %s describe job %s).")
                .formatted(job.name(), client.getNamespace(), job.name()));
      }
      LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
    }
  }

  private Resource<Job> named(ClusterJob job) {
    return client.resources(Job.class).withName(job.name().value());
  }

  /** Deletes a Job with its pods, which stop gracefully; not another one of its name. */
  List<StatusDetails> delete(ClusterJob job, DeletionPropagation how) {
    Job there = api.once(() -> named(job).get());
    return there != null && job.uid().equals(there.getMetadata().getAnnotations().get(Labels.UID))
        ? api.once(() -> named(job).withPropagationPolicy(how).delete())
        : List.of();
  }

  /** What there is of a Job of ours now; its pods may be there for longer than itself. */
  JobSnapshot look(ClusterJob job) {
    Map<String, String> pods = Map.of(Labels.UID, job.uid());
    return api.once(() -> JobSnapshot.of(client, named(job).get(), pods));
  }

  @Override
  public ClusterJobState look(JobName job, String uid) {
    @Nullable Job there = api.once(() -> find(job, uid));
    if (there == null) {
      return ClusterJobState.NONE;
    }
    JobStatus status = Objects.requireNonNullElseGet(there.getStatus(), JobStatus::new);
    Map<String, String> pods = Map.of("controller-uid", there.getMetadata().getUid());
    JobSnapshot snapshot = api.once(() -> JobSnapshot.of(client, there, pods));
    return new ClusterJobState(
        true,
        Objects.requireNonNullElse(status.getActive(), 0),
        isSuspended(there),
        snapshot.finished() && snapshot.failure().isEmpty(),
        snapshot.failure(),
        PodProblems.of(snapshot.pods(), snapshot.refusals()),
        PodProblems.stalled(snapshot.pods()));
  }

  private static boolean isSuspended(Job job) {
    return Objects.equals(job.getSpec().getSuspend(), true) || kept(job) != null;
  }

  private static @Nullable String kept(Job job) {
    return job.getMetadata().getAnnotations().get(Labels.PARALLELISM);
  }

  /**
   * Has the Job controller delete a Job's pods, or make them again, unless it has. Servers before
   * 1.21 drop {@code spec.suspend} without a word: there the parallelism is made 0, what it was is
   * kept in an annotation, and this returns false.
   */
  @Override
  public boolean suspend(JobName job, String uid, boolean wanted) {
    @Nullable Job there = api.insist(() -> find(job, uid));
    if (there == null || isSuspended(there) == wanted) {
      return true;
    }
    @Nullable String kept = kept(there);
    if (kept != null) {
      patch(there, parallelism("null", Integer.parseInt(kept)));
      return true;
    }
    Job answer = patch(there, "{\"spec\":{\"suspend\":%s}}".formatted(wanted));
    boolean known = !wanted || Objects.equals(answer.getSpec().getSuspend(), true);
    if (!known) {
      patch(there, parallelism("\"" + there.getSpec().getParallelism() + "\"", 0));
    }
    return known;
  }

  private static String parallelism(String kept, int now) {
    return "{\"metadata\":{\"annotations\":{\"%s\":%s}},\"spec\":{\"parallelism\":%s}}"
        .formatted(Labels.PARALLELISM, kept, now);
  }

  private Job patch(Job there, String patch) {
    PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
    return api.insist(() -> client.resource(there).patch(merge, patch));
  }

  /**
   * The Job whose pods work on this one. Its name may be another if none has this one, and a Job
   * that we have not made itself knows no uid; one that was made for an earlier Job of the name is
   * nothing to us.
   */
  private @Nullable Job find(JobName job, String uid) {
    var jobs = client.resources(Job.class).withLabels(Labels.WORKERS);
    return jobs.list().getItems().stream()
        .filter(there -> Labels.worksOn(there, job, uid))
        .min(Comparator.comparing(there -> !there.getMetadata().getName().equals(job.value())))
        .orElse(null);
  }

  @Override
  public List<ClusterWorker> workers() {
    var pods = client.resources(Pod.class).withLabel(Labels.JOB).withLabels(Labels.WORKERS);
    return api.insist(() -> pods.list().getItems()).stream()
        .map(KubernetesCluster::worker)
        .sorted(Comparator.comparing(ClusterWorker::name))
        .toList();
  }

  private static ClusterWorker worker(Pod pod) {
    PodState state = new PodState(pod);
    String createdAt = pod.getMetadata().getCreationTimestamp();
    return new ClusterWorker(
        state.name(),
        pod.getMetadata().getLabels().getOrDefault(Labels.JOB, ""),
        state.running(),
        state.word(),
        pod.getStatus().getContainerStatuses().stream()
            .mapToInt(status -> Objects.requireNonNullElse(status.getRestartCount(), 0))
            .sum(),
        createdAt == null ? null : Instant.parse(createdAt),
        Optional.ofNullable(pod.getStatus().getPodIP()).orElse(""),
        Optional.ofNullable(pod.getSpec().getNodeName()).orElse(""));
  }

  @Override
  public void close() {
    client.close();
    proxy.close();
  }
}
