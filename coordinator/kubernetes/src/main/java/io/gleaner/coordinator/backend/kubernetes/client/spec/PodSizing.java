package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static io.gleaner.resources.ItemResources.PARTS;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.resources.MemorySize;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Knows which sizes the pods of a Job can have when each item has its own needs, and describes the
 * pod of a size.
 *
 * <p>An option or a limit in the template fixes an amount, and a request in the template is a
 * minimum. Nodes are not considered, because an autoscaler may add larger ones and a Role cannot
 * allow listing them.
 */
public final class PodSizing {
  private static final List<Setting<?>> SIZE_SETTINGS =
      List.of(
          JobSettings.WORKER_CPUS,
          JobSettings.WORKER_MEMORY,
          JobSettings.LEAST_SIZE,
          JobSettings.GPU_DEVICES);

  private static final long LEAST_MILLI_CPUS = 100;

  private final ClusterJob job;
  private final HandlerSettings handler;

  /** The amounts that the user has set on the container, or 0 for those that Gleaner requests. */
  private final Size stated;

  private final Size smallest;
  private final Size largest;

  /**
   * Reads the bounds from a Job whose pods have a template.
   *
   * @param limits the namespace's limits, or empty if the user may not list them
   * @param server the resources of the run's server, which shares the quotas with the workers
   */
  public PodSizing(
      ClusterJob job,
      HandlerSettings handler,
      Optional<NamespaceLimits> limits,
      ResourceRequirements server) {
    this.job = job;
    this.handler = handler;
    ItemResources needs = handler.resources();
    ResourceRequirements container = JobResources.resources(job.pod(), worker(template(job)));
    stated = stated(job.pod(), container);
    long memoryLimit = ResourceBounds.Resource.MEMORY.in(container.getLimits());
    GleanerException.refuseIf(
        memoryLimit != 0 && needs.memoryBytes() > memoryLimit,
        "--item-memory is %s, but each pod is limited to %s. Raise --memory or the limit in the pod template."
            .formatted(MemorySize.text(needs.memoryBytes()), MemorySize.text(memoryLimit)));
    // A worker that is told an amount of 0 would measure its node instead.
    Size floor =
        new Size(
            needs.varies(Resource.CPUS) ? LEAST_MILLI_CPUS : 0,
            needs.varies(Resource.MEMORY) ? MemorySize.MIB : 0,
            0);
    Size usable =
        new Size(Long.MAX_VALUE, Long.MAX_VALUE, ItemRequests.mostGpus(container) * PARTS);
    Size allowed =
        limits
            .map(it -> it.largestWorker(server, ItemRequests.gpuKind(container)).min(usable))
            .orElse(usable);
    Size fixed = orElse(needs.worker(), stated);
    smallest =
        withWholeGpus(
            orElse(fixed, floor.max(ItemRequests.forItems(container.getRequests())))
                .max(needs.size()));
    largest = orElse(fixed, allowed).max(smallest);
  }

  private static Size stated(ClusterJob.WorkerPod pod, ResourceRequirements container) {
    Size limits = ItemRequests.forItems(container.getLimits());
    Size cpus = pod.cpu() == null ? limits : ItemRequests.forItems(container.getRequests());
    // In the template of a run, a limit on GPUs only names their kind.
    Quantity gpus =
        pod.applied() ? container.getLimits().get(ItemRequests.gpuKind(container)) : null;
    return new Size(
        cpus.milliCpus(),
        limits.memoryBytes(),
        gpus == null ? 0 : gpus.getNumericalAmount().longValue() * PARTS);
  }

  private static Size orElse(Size preferred, Size fallback) {
    return preferred.combine(fallback, (amount, other) -> amount != 0 ? amount : other);
  }

  private static Size withWholeGpus(Size size) {
    return new Size(
        size.milliCpus(), size.memoryBytes(), -Math.floorDiv(-size.milliGpus(), PARTS) * PARTS);
  }

  /** Returns the most items that a pod runs at once. */
  public int concurrency() {
    return handler.concurrency();
  }

  /** Returns a capacity that no pod can exceed. The cluster may have no node that large. */
  public Size largest() {
    return largest;
  }

  /** Returns the possible capacity that is closest to the wanted one. */
  public Size capacityFor(Size wanted) {
    return withWholeGpus(wanted).max(smallest).min(largest);
  }

  /** Returns the size of the cheapest pod that can run a worker. */
  public PodSize smallestPod() {
    return new PodSize(smallest, Size.NONE, 1);
  }

  /**
   * Returns the Job with pods that are all alike, if every amount in which items differ is fixed.
   */
  public Optional<ClusterJob> fixedPods() {
    return handler.resources().perItem().stream().allMatch(this::isFixed)
        ? Optional.of(uniform(handler.resources().size().times(concurrency())))
        : Optional.empty();
  }

  private boolean isFixed(Resource resource) {
    return switch (resource) {
      case CPUS -> smallest.milliCpus() == largest.milliCpus();
      case MEMORY -> smallest.memoryBytes() == largest.memoryBytes();
      case GPUS -> smallest.milliGpus() == largest.milliGpus();
    };
  }

  /**
   * Returns the Job with pods that can each hold any of these items, and the smallest in every
   * slot. Throws a configuration error if an item fits in no pod.
   */
  public ClusterJob podsFor(ItemCursor items) {
    ItemNeeds needs = handler.needs();
    Size most = Size.NONE;
    Size least = largest;
    for (WorkItem item = items.next(); item != null; item = items.next()) {
      Size size = needs.of(item).size();
      if (!size.fitsIn(largest)) {
        throw GleanerException.configuration(
            "Item %s of %s needs %s, which is more than a pod can have. Raise the limits of the pod template or of the namespace, or remove the item."
                .formatted(item.number(), job.name(), ItemResources.describe(size)));
      }
      most = most.max(size);
      least = least.min(size);
    }
    return uniform(most.max(least.min(most).times(concurrency())));
  }

  private ClusterJob uniform(Size wanted) {
    return pods(new PodSize(capacityFor(wanted), Size.NONE, concurrency()));
  }

  /** Returns the Job with pods of this size, whose workers are told about it. */
  public ClusterJob pods(PodSize size) {
    PodTemplateSpec template =
        template(job)
            .edit()
            .editOrNewMetadata()
            .addToAnnotations(Labels.SIZE, Serialization.asJson(size))
            .endMetadata()
            .build();
    Container worker = worker(template);
    worker.setResources(JobResources.resources(job.pod(), worker));
    Size requested = size.capacity().combine(stated, (amount, own) -> own == 0 ? amount : 0);
    ItemRequests.request(worker.getResources(), requested.milliCpus(), requested.memoryBytes());
    HandlerSettings told = handler.forWorker(size.capacity(), size.least());
    if (handler.resources().usesGpus()) {
      long gpus = size.capacity().milliGpus() / PARTS;
      ItemRequests.requestGpus(worker.getResources(), gpus);
      told = told.with(JobSettings.GPU_DEVICES, ItemRequests.devices(gpus));
      if (gpus == 0) {
        // NVIDIA's images see all GPUs of their node unless the pod asks for some.
        worker.getEnv().add(new EnvVar("CUDA_VISIBLE_DEVICES", "", null));
      }
    }
    List<String> options = new ArrayList<>(job.pod().options());
    SIZE_SETTINGS.forEach(setting -> options.removeIf(it -> it.startsWith(setting.flag() + "=")));
    options.addAll(told.workerOptions(SIZE_SETTINGS::contains));
    return job.withPod(
        job.pod()
            .with(
                job.pod().image(),
                Serialization.asJson(template),
                job.pod().entryPoint(),
                options));
  }

  /** Returns the size with which {@link #pods} has described a Kubernetes Job. */
  public static PodSize sizeOf(Job job) {
    return Serialization.unmarshal(
        job.getSpec().getTemplate().getMetadata().getAnnotations().get(Labels.SIZE), PodSize.class);
  }

  private static PodTemplateSpec template(ClusterJob job) {
    return Serialization.unmarshal(
        Objects.requireNonNull(job.pod().template()), PodTemplateSpec.class);
  }

  private static Container worker(PodTemplateSpec template) {
    return template.getSpec().getContainers().get(0);
  }
}
