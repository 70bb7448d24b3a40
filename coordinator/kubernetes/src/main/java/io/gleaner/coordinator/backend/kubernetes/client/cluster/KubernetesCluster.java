package io.gleaner.coordinator.backend.kubernetes.client.cluster;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.StatusDetails;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable.Validation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterAddress;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterJobState;
import io.gleaner.coordinator.backend.kubernetes.Cluster.ClusterWorker;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterRuns;
import io.gleaner.coordinator.backend.kubernetes.TerminatedPod;
import io.gleaner.coordinator.backend.kubernetes.client.connection.ApiProxy;
import io.gleaner.coordinator.backend.kubernetes.client.spec.JobResources;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodAdmission;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSizing;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates, inspects and deletes the Jobs that run workers in one namespace of a Kubernetes cluster.
 *
 * @param runFactory provides the attached runs, which are built on top of this class
 */
public record KubernetesCluster(
    KubernetesClient client,
    ApiRequests api,
    ClusterAddress address,
    ApiProxy proxy,
    Function<KubernetesCluster, ClusterRuns> runFactory)
    implements Cluster {
  @Override
  public void check(ClusterJob job) {
    check(job, Permissions.NEEDED);
  }

  /** Like {@link #check(ClusterJob)}, for a run that needs these permissions. */
  public void check(ClusterJob job, List<Permissions.Permission> needed) {
    String missing = api.insist(() -> Permissions.missing(client, needed));
    if (!missing.isEmpty()) {
      throw api.permissionError(missing, "");
    }
    Job existing = api.insist(() -> named(job).get());
    if (existing == null) {
      // A misspelt field of a run's pod template would otherwise be dropped without a word.
      Validation validation = job.pod().applied() ? Validation.WARN : Validation.STRICT;
      var dryRun = client.resource(admission().workers(job)).dryRun().fieldValidation(validation);
      api.insist(dryRun::create);
    } else {
      requireManagedByGleaner(existing);
    }
  }

  /** Reads the rules by which the namespace admits pods now. */
  public PodAdmission admission() {
    return api.insist(() -> PodAdmission.read(client));
  }

  @Override
  public ClusterJob sizedFor(ClusterJob job, HandlerSettings handler, ItemCursor items) {
    return new PodSizing(job, handler, admission().limits(), new ResourceRequirements())
        .podsFor(items);
  }

  @Override
  public ClusterRuns runs() {
    return runFactory.apply(this);
  }

  @Override
  public boolean submit(ClusterJob job) {
    return submit(job, Notices.NONE);
  }

  /** Like {@link #submit(ClusterJob)}, and says how new pods were adapted to the namespace. */
  public boolean submit(ClusterJob job, Notices notices) {
    Job existing = api.insist(() -> named(job).get());
    boolean same =
        existing != null
            && same(requireManagedByGleaner(existing), JobResources.of(job))
            && !isRefused(job);
    Job wanted = same && existing != null ? existing : admission().workers(job, notices);
    if (existing != null && !same) {
      deleteEarlier(job);
    }
    Job owner = same ? wanted : api.insist(() -> create(job, wanted));
    // Create the Secret after the Job, because it needs the Job's uid as its owner. The pods wait
    // for it.
    var secret = client.resource(JobResources.secret(job, owner)).fieldManager(Labels.GLEANER);
    api.insist(() -> secret.forceConflicts().serverSideApply());
    return !same;
  }

  /** Returns true if the existing Job can create no pod. A newly fitted one may be admitted. */
  private boolean isRefused(ClusterJob job) {
    return api.insist(() -> look(job)).problems().stream().anyMatch(WorkerProblem::fatal);
  }

  /** Deletes the Job that an earlier run has left behind, if any, and waits until it is gone. */
  public void deleteEarlier(ClusterJob job) {
    Job existing = api.insist(() -> named(job).get());
    if (existing != null) {
      requireManagedByGleaner(existing);
      api.insist(() -> named(job).withPropagationPolicy(DeletionPropagation.FOREGROUND).delete());
      awaitGone(job);
    }
  }

  /**
   * Creates the Job unless it already exists. An earlier attempt may have succeeded although its
   * response was lost.
   */
  private Job create(ClusterJob job, Job wanted) {
    Job existing = named(job).get();
    return existing != null && same(existing, wanted) ? existing : client.resource(wanted).create();
  }

  private static boolean same(Job existing, Job wanted) {
    Map<String, String> actual = existing.getMetadata().getAnnotations();
    Map<String, String> expected = wanted.getMetadata().getAnnotations();
    return existing.getMetadata().getDeletionTimestamp() == null
        && !new ClusterJobSnapshot(existing, List.of(), List.of()).finished()
        && inSameQueue(existing, wanted)
        && Objects.equals(actual.get(Labels.UID), expected.get(Labels.UID))
        && Objects.equals(actual.get(Labels.DIGEST), expected.get(Labels.DIGEST));
  }

  /** The queue is not part of the digest, and Kueue may have chosen a default one. */
  private static boolean inSameQueue(Job existing, Job wanted) {
    String queue = wanted.getMetadata().getLabels().get(Labels.QUEUE);
    return queue == null || queue.equals(existing.getMetadata().getLabels().get(Labels.QUEUE));
  }

  private Job requireManagedByGleaner(Job existing) {
    String managedBy = existing.getMetadata().getLabels().get(Labels.MANAGED_BY);
    GleanerException.refuseIf(
        !Objects.equals(managedBy, Labels.GLEANER),
        ("There is a Kubernetes Job %s in namespace %s that Gleaner has not made: delete it, or"
                + " choose another name (--job).")
            .formatted(existing.getMetadata().getName(), client.getNamespace()));
    return existing;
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

  /**
   * Deletes the Job and its pods, which stop gracefully. A Job with the same name but another
   * Gleaner uid is left alone.
   */
  public List<StatusDetails> delete(ClusterJob job, DeletionPropagation how) {
    Job existing = api.once(() -> named(job).get());
    return existing != null
            && job.uid().equals(existing.getMetadata().getAnnotations().get(Labels.UID))
        ? api.once(() -> named(job).withPropagationPolicy(how).delete())
        : List.of();
  }

  /**
   * Returns the current state of the Job and its pods. The pods are found by label, because they
   * can outlive the Job.
   */
  public ClusterJobSnapshot look(ClusterJob job) {
    Map<String, String> pods = Map.of(Labels.UID, job.uid());
    return api.once(() -> ClusterJobSnapshot.of(client, named(job).get(), pods));
  }

  @Override
  public ClusterJobState look(JobName job, String uid) {
    @Nullable Job existing = api.once(() -> find(job, uid));
    if (existing == null) {
      return ClusterJobState.NONE;
    }
    JobStatus status = Objects.requireNonNullElseGet(existing.getStatus(), JobStatus::new);
    Map<String, String> pods = Map.of("controller-uid", existing.getMetadata().getUid());
    ClusterJobSnapshot snapshot = api.once(() -> ClusterJobSnapshot.of(client, existing, pods));
    return new ClusterJobState(
        true,
        Objects.requireNonNullElse(status.getActive(), 0),
        isSuspended(existing),
        snapshot.finished() && snapshot.failure().isEmpty(),
        snapshot.failure(),
        snapshot.problems(),
        snapshot.stalled(),
        Objects.requireNonNullElse(existing.getSpec().getBackoffLimit(), Integer.MAX_VALUE));
  }

  private static boolean isSuspended(Job job) {
    return savedParallelism(job) != null
        || (Objects.equals(job.getSpec().getSuspend(), true) && !Labels.isQueued(job));
  }

  private static @Nullable String savedParallelism(Job job) {
    return job.getMetadata().getAnnotations().get(Labels.PARALLELISM);
  }

  /**
   * Suspends or resumes a Job, so that the Job controller deletes or recreates its pods. Does
   * nothing if the Job is already in that state.
   *
   * <p>API servers before 1.21 silently drop {@code spec.suspend}. On those, this method sets the
   * parallelism to 0, saves the old value in an annotation, and returns false. A Job of Kueue is
   * suspended in the same way, because clearing {@code spec.suspend} would bypass its queue.
   */
  @Override
  public boolean suspend(JobName job, String uid, boolean wanted) {
    @Nullable Job existing = api.insist(() -> find(job, uid));
    if (existing == null || isSuspended(existing) == wanted) {
      return true;
    }
    @Nullable String savedParallelism = savedParallelism(existing);
    if (savedParallelism != null) {
      patch(existing, parallelism("null", Integer.parseInt(savedParallelism)));
      return true;
    }
    String stopped = parallelism("\"" + existing.getSpec().getParallelism() + "\"", 0);
    if (Labels.isQueued(existing)) {
      patch(existing, stopped);
      return true;
    }
    Job answer = patch(existing, "{\"spec\":{\"suspend\":%s}}".formatted(wanted));
    boolean supported = !wanted || Objects.equals(answer.getSpec().getSuspend(), true);
    if (!supported) {
      patch(existing, stopped);
    }
    return supported;
  }

  private static String parallelism(String savedParallelism, int now) {
    return "{\"metadata\":{\"annotations\":{\"%s\":%s}},\"spec\":{\"parallelism\":%s}}"
        .formatted(Labels.PARALLELISM, savedParallelism, now);
  }

  private Job patch(Job existing, String patch) {
    PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
    return api.insist(() -> client.resource(existing).patch(merge, patch));
  }

  /**
   * Finds the Kubernetes Job whose pods work on the given Gleaner Job, or returns null. It prefers
   * one with the same name. A Kubernetes Job that the user created has no uid annotation and
   * matches any uid, but one that Gleaner created for another uid never matches.
   */
  private @Nullable Job find(JobName job, String uid) {
    // A team may have given the label part-of its own value.
    var jobs = client.resources(Job.class).withLabel(Labels.COMPONENT, "worker");
    return jobs.list().getItems().stream()
        .filter(existing -> Labels.worksOn(existing, job, uid))
        .min(
            Comparator.comparing(existing -> !existing.getMetadata().getName().equals(job.value())))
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

  @Override
  public TerminationWatch watchTerminations(
      JobName job, String uid, Consumer<TerminatedPod> listener) {
    return TerminationWatch.start(
        this, Map.of(Labels.JOB, job.value()), pod -> provesDeath(pod, uid), listener);
  }

  /** A pod from a manifest has no uid, and may restart its worker or hold several of them. */
  private static boolean provesDeath(Pod pod, String uid) {
    String label = pod.getMetadata().getLabels().get(Labels.UID);
    return label == null ? new PodState(pod).terminatedForGood() : label.equals(uid);
  }

  /** Starts reporting only the terminated pods that Gleaner has created for this uid. */
  public TerminationWatch watchTerminations(String uid, Consumer<TerminatedPod> listener) {
    return TerminationWatch.start(this, Map.of(Labels.UID, uid), pod -> true, listener);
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
