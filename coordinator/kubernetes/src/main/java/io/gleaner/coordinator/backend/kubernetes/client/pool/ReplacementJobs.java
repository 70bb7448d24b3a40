package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.client.cluster.KubernetesCluster;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Makes the API requests for the Jobs of one pod that take the place of the main Job's own pods,
 * for {@link PodReplacements} and {@link SizedPods}. Each of them may safely be repeated.
 */
record ReplacementJobs(KubernetesCluster cluster, ClusterJob job) implements PodReplacements.Jobs {
  /** The label that marks a replacement Job. Its value is the Gleaner Job's uid in the ledger. */
  private static final String REPLACES = "gleaner.io/replaces";

  /**
   * Limits the part of a replacement's name that comes from the Job's name, to leave room for its
   * own suffix and its pod's.
   */
  private static final int MAX_NAME_PREFIX = 48;

  @Override
  public Optional<Job> resize(int parallelism, int backoffLimitChange) {
    Job main = cluster.api().insist(() -> named(job.name().value()).get());
    if (main == null) {
      return Optional.empty();
    }
    // On API servers before 1.21, a Job is suspended by setting its parallelism to 0. Keep it at 0.
    boolean suspended = main.getMetadata().getAnnotations().containsKey(Labels.PARALLELISM);
    int wanted = suspended ? 0 : parallelism;
    if (backoffLimitChange == 0 && Objects.equals(main.getSpec().getParallelism(), wanted)) {
      return Optional.of(main);
    }
    long limit = (long) main.getSpec().getBackoffLimit() + backoffLimitChange;
    String patch =
        "{\"spec\":{\"parallelism\":%s,\"backoffLimit\":%s}}"
            .formatted(wanted, Math.min(limit, Integer.MAX_VALUE));
    PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
    return Optional.of(
        cluster.api().insist(() -> cluster.client().resource(main).patch(merge, patch)));
  }

  @Override
  public String createReplacement(Job main) {
    String prefix = job.name().value();
    String name =
        prefix.substring(0, Math.min(prefix.length(), MAX_NAME_PREFIX)).replaceAll("\\.$", "")
            + "-r"
            + UUID.randomUUID().toString().substring(0, 6);
    Job replacement =
        new JobBuilder(cluster.admission().workers(job))
            .editMetadata()
            .withName(name)
            .addToLabels(REPLACES, job.uid())
            .addNewOwnerReference()
            .withApiVersion("batch/v1")
            .withKind("Job")
            .withName(main.getMetadata().getName())
            .withUid(main.getMetadata().getUid())
            .endOwnerReference()
            .endMetadata()
            .editSpec()
            .withParallelism(1)
            .endSpec()
            .build();
    cluster
        .api()
        .insist(() ->
            Objects.requireNonNullElseGet(
                named(name).get(), () -> cluster.client().resource(replacement).create()));
    return name;
  }

  @Override
  public void deleteReplacement(String name) {
    cluster
        .api()
        .insist(() -> named(name).withPropagationPolicy(DeletionPropagation.BACKGROUND).delete());
  }

  @Override
  public List<String> listReplacements() {
    Job main = cluster.api().insist(() -> named(job.name().value()).get());
    return main == null
        ? List.of()
        : cluster.api().insist(() -> ownedBy(main)).stream()
            .map(it -> it.getMetadata().getName())
            .toList();
  }

  /** Lists the Jobs of one pod. The caller sends this request through {@code ApiRequests}. */
  List<Job> ownedBy(Job main) {
    return cluster
        .client()
        .resources(Job.class)
        .withLabel(REPLACES, job.uid())
        .list()
        .getItems()
        .stream()
        // Skip the replacements of an earlier main Job, which the garbage collector will delete.
        .filter(it -> it.hasOwnerReferenceFor(main))
        .toList();
  }

  @Override
  public boolean isQueued() {
    Job main = cluster.api().insist(() -> named(job.name().value()).get());
    return main != null && Labels.isQueued(main);
  }

  private Resource<Job> named(String name) {
    return cluster.client().resources(Job.class).withName(name);
  }
}
