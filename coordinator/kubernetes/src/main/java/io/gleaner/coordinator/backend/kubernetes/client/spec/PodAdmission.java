package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.failure.Notices;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Adapts Gleaner's pods to what a namespace admits. A dry run cannot check that, because the rules
 * apply only when a controller creates the pods.
 *
 * @param limits the namespace's limits, or empty if the user may not list them
 * @param assignsUsers true on OpenShift, which chooses each pod's user and refuses any other
 */
public record PodAdmission(Optional<NamespaceLimits> limits, boolean assignsUsers) {
  private static final String OPENSHIFT_API = "/apis/security.openshift.io/v1";
  private static final String CONCURRENCY_OPTION = "--concurrency=";

  /** Reads the rules of the client's namespace. */
  public static PodAdmission read(KubernetesClient client) {
    return new PodAdmission(
        ifAvailable(() ->
            new NamespaceLimits(
                client.getNamespace(),
                client.resources(LimitRange.class).list().getItems(),
                client.resources(ResourceQuota.class).list().getItems())),
        ifAvailable(() -> client.raw(OPENSHIFT_API)).isPresent());
  }

  private static <T> Optional<T> ifAvailable(Supplier<T> request) {
    try {
      return Optional.ofNullable(request.get());
    } catch (KubernetesClientException e) {
      if (e.getCode() != 403 && e.getCode() != 404) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Builds the workers' Kubernetes Job, or throws a configuration error if its pods could never be
   * admitted. The adaptations are not part of the Job's digest, so a run that reattaches keeps its
   * pods even if a quota has changed.
   */
  public Job workers(ClusterJob wanted, Notices notices) {
    Job job = JobResources.of(wanted);
    PodSpec pod = job.getSpec().getTemplate().getSpec();
    ResourceRequirements worker = resourcesOf(pod);
    // The resources of a whole pod follow other rules, so they are left to the template's author.
    if (pod.getResources() == null) {
      limits.ifPresent(it -> it.fitWorker(worker, wanted.parallelism(), items(wanted), notices));
    }
    for (Container init : pod.getInitContainers()) {
      if (init.getName().equals(ProgramDelivery.CONTAINER)) {
        init.setResources(cpuAndMemory(worker));
        if (assignsUsers) {
          init.getSecurityContext().setRunAsUser(null);
        }
      }
    }
    return job;
  }

  /** Like {@link #workers(ClusterJob, Notices)}, without saying what was adapted. */
  public Job workers(ClusterJob wanted) {
    return workers(wanted, Notices.NONE);
  }

  /** Adapts the pod of a run's Redis, or throws a configuration error. */
  public void fitServer(PodSpec pod, Notices notices) {
    limits.ifPresent(it -> it.fitServer(resourcesOf(pod), notices));
    if (assignsUsers) {
      pod.getSecurityContext().setRunAsUser(null);
      pod.getSecurityContext().setRunAsGroup(null);
      pod.getSecurityContext().setFsGroup(null);
    }
  }

  /** Throws a configuration error unless a run's Redis and one of its workers can run together. */
  public void requireRoomForServer(RunPods pods, ClusterJob workers) {
    PodSpec worker = workers(workers).getSpec().getTemplate().getSpec();
    limits.ifPresent(it -> it.requireRoomForBoth(serverResources(pods), resourcesOf(worker)));
  }

  /** Returns what a run's Redis takes from the quotas. */
  public ResourceRequirements serverResources(RunPods pods) {
    PodSpec server = ServerResources.basePod(pods.settings().server());
    fitServer(server, Notices.NONE);
    return resourcesOf(server);
  }

  private static ResourceRequirements resourcesOf(PodSpec pod) {
    return pod.getContainers().get(0).getResources();
  }

  private static int items(ClusterJob job) {
    return job.pod().options().stream()
        .filter(option -> option.startsWith(CONCURRENCY_OPTION))
        .mapToInt(option -> Integer.parseInt(option.substring(CONCURRENCY_OPTION.length())))
        .findFirst()
        .orElse(1);
  }

  /**
   * Returns the worker's CPU and memory for the container that runs before it. That costs nothing,
   * and satisfies a namespace that demands them of every container.
   */
  private static ResourceRequirements cpuAndMemory(ResourceRequirements worker) {
    ResourceRequirements resources = worker.edit().withClaims().build();
    resources.getRequests().keySet().retainAll(Set.of("cpu", "memory"));
    resources.getLimits().keySet().retainAll(Set.of("cpu", "memory"));
    return resources;
  }
}
