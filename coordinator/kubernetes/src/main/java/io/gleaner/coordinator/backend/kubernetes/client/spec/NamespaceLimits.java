package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.ServerSettings;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ResourceBounds.Resource;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.List;

/**
 * Fits the requests and limits of Gleaner's containers to the LimitRanges and ResourceQuotas of a
 * namespace. The class does no I/O.
 *
 * <p>Raising a request or adding a CPU limit cannot fail an item, so both are done as needed. A
 * worker's memory limit can, so it is never guessed. What cannot be fitted is a configuration
 * error. A quota's current usage is ignored, because pods can wait for others to end.
 */
final class NamespaceLimits {
  private static final long ONE_CPU = 1000;
  private static final long DEFAULT_CPU_REQUEST = 100;

  /** Gleaner runs fewer pods at once rather than choose a lower CPU limit for them. */
  private static final long LEAST_CPU_LIMIT = 500;

  /** Leaves the server room for the worker program and a Java runtime, besides the items. */
  private static final long LEAST_SERVER_MEMORY = 256 * MemorySize.MIB;

  private static final String SERVER = "The run's server";
  private static final String WORKER = "Each worker's pod";

  private final String namespace;
  private final ResourceBounds cpu;
  private final ResourceBounds memory;
  private final List<ResourceQuota> quotas;
  private final boolean allowsTwoPods;

  NamespaceLimits(String namespace, List<LimitRange> ranges, List<ResourceQuota> quotas) {
    this.namespace = namespace;
    this.cpu = ResourceBounds.of(Resource.CPU, ranges, quotas);
    this.memory = ResourceBounds.of(Resource.MEMORY, ranges, quotas);
    this.quotas = quotas;
    this.allowsTwoPods =
        ResourceBounds.hardLimits(quotas, "pods", "count/pods")
            .allMatch(pods -> pods.getNumericalAmount().longValue() >= 2);
  }

  /**
   * Completes a worker's resources. It gets small requests where nothing else gives it any, because
   * a node evicts pods without requests first.
   *
   * @param pods how many workers are to run at once
   * @param items how many items each of them runs at once
   */
  void fitWorker(ResourceRequirements worker, int pods, int items, Notices notices) {
    long share = (cpu.limitQuota() - serverCpuLimit()) / Math.max(1, pods);
    long cpuLimit = Math.min(items * ONE_CPU, Math.max(LEAST_CPU_LIMIT, share));
    cpuLimit = Math.min(cpuLimit, Math.min(cpu.max(), cpu.limitQuota() - serverCpuLimit()));
    fitWorker(worker, cpu, DEFAULT_CPU_REQUEST, Math.max(1, cpuLimit), notices);
    fitWorker(worker, memory, Capacity.WORKER_MEMORY, 0, notices);
  }

  /** {@code safeLimit} is a limit to set if the namespace demands one, or 0 if none is known. */
  private void fitWorker(
      ResourceRequirements worker,
      ResourceBounds bounds,
      long smallRequest,
      long safeLimit,
      Notices notices) {
    Resource resource = bounds.resource();
    long request = resource.in(worker.getRequests());
    long limit = resource.in(worker.getLimits());
    String advice =
        "Change --%s, --item-%s, -c or the resources in the pod template."
            .formatted(resource.key, resource == Resource.CPU ? "cpus" : "memory");
    GleanerException.refuseIf(
        limit != 0 && request > limit,
        "%s requests %s of %s, which is more than its limit of %s. %s"
            .formatted(WORKER, resource.text(request), resource.key, resource.text(limit), advice));
    if (limit == 0) {
      limit = limitFor(request, bounds, safeLimit);
      if (limit != 0 && limit != bounds.defaultLimit()) {
        notices.remark(
            "to fit namespace %s, each worker's pod gets a %s limit of %s."
                .formatted(namespace, resource.key, resource.text(limit)));
      }
      if (request == 0) {
        request = bounds.defaultRequest() != 0 ? bounds.defaultRequest() : smallRequest;
      }
    } else if (request == 0) {
      // This is what Kubernetes would do.
      request = limit;
    }
    set(worker, bounds, request, limit, WORKER, advice);
  }

  /** Returns the limit for a worker that has none, or 0 if it needs none. */
  private long limitFor(long request, ResourceBounds bounds, long safeLimit) {
    if (bounds.defaultLimit() != 0) {
      return Math.max(request, bounds.defaultLimit());
    }
    if (!bounds.demandsLimit()) {
      return 0;
    }
    GleanerException.refuseIf(
        request == 0 && safeLimit == 0,
        "Namespace %s demands a memory limit for every pod, and Gleaner does not know how much the items need. Give --item-memory for each item, such as 1G, or --memory for each pod, such as 2Gi."
            .formatted(namespace));
    return Math.max(Math.max(request, safeLimit), bounds.min());
  }

  /** Lowers the server's limits where the namespace needs it, unless the user has chosen them. */
  void fitServer(ResourceRequirements server, Notices notices) {
    long cpuRequest = Resource.CPU.in(server.getRequests());
    set(server, cpu, cpuRequest, serverCpuLimit(), SERVER, "Use configured servers instead.");
    long limit = Resource.MEMORY.in(server.getLimits());
    if (limit == Resource.MEMORY.amount(new Quantity(ServerSettings.DEFAULT.memory()))) {
      long allowed = Math.min(memory.max(), memory.limitQuota() / 2);
      if (allowed < limit) {
        limit = Math.max(allowed, LEAST_SERVER_MEMORY);
        notices.remark(
            "to fit namespace %s, the server gets a memory limit of %s. --server-memory chooses another."
                .formatted(namespace, Resource.MEMORY.text(limit)));
      }
      limit = Math.max(limit, memory.min());
    }
    long request = Resource.MEMORY.in(server.getRequests());
    set(server, memory, request, limit, SERVER, "Change --server-memory.");
  }

  /** The server leaves at least half of a quota to the workers. */
  private long serverCpuLimit() {
    long allowed = Math.min(cpu.max(), cpu.limitQuota() / 2);
    return Math.max(Math.max(1, cpu.min()), Math.min(ONE_CPU, allowed));
  }

  /** Returns the capacity of the largest worker that is admitted beside a fitted server. */
  Size largestWorker(ResourceRequirements server, String gpuKind) {
    long gpus =
        ResourceBounds.hardLimits(quotas, "requests." + gpuKind)
            .mapToLong(it -> it.getNumericalAmount().longValue())
            .reduce(Integer.MAX_VALUE, Math::min);
    return new Size(
        cpu.mostBeside(server),
        ItemRequests.memoryForItems(memory.mostBeside(server)),
        gpus * ItemResources.PARTS);
  }

  /** Throws unless the quotas can hold a fitted server and one fitted worker at the same time. */
  void requireRoomForBoth(ResourceRequirements server, ResourceRequirements worker) {
    GleanerException.refuseIf(
        !allowsTwoPods,
        "A quota of namespace %s allows fewer than two pods, but the run needs a server and a worker. Have the quota raised."
            .formatted(namespace));
    for (ResourceBounds bounds : List.of(cpu, memory)) {
      Resource resource = bounds.resource();
      requireWithinQuotas(
          bounds,
          resource.in(server.getRequests()) + resource.in(worker.getRequests()),
          resource.in(server.getLimits()) + resource.in(worker.getLimits()),
          "The run's server together with one worker",
          resource == Resource.CPU
              ? "Ask for less with --cpu or --item-cpus."
              : "Ask for less with --memory, --item-memory or --server-memory.");
    }
  }

  /** Sets a container's request and limit, after moving the request into the allowed range. */
  private void set(
      ResourceRequirements container,
      ResourceBounds bounds,
      long wantedRequest,
      long limit,
      String subject,
      String advice) {
    Resource resource = bounds.resource();
    long request = Math.max(wantedRequest, bounds.leastRequest(limit));
    if (limit != 0) {
      request = Math.min(request, limit);
      String allowed =
          limit > bounds.max()
              ? "at most " + resource.text(bounds.max())
              : limit < bounds.min() ? "at least " + resource.text(bounds.min()) : "";
      GleanerException.refuseIf(
          !allowed.isEmpty(),
          "%s needs a %s limit of %s, but a LimitRange of namespace %s demands %s. %s"
              .formatted(subject, resource.key, resource.text(limit), namespace, allowed, advice));
      container.getLimits().put(resource.key, new Quantity(resource.text(limit)));
    }
    requireWithinQuotas(bounds, request, limit, subject, advice);
    container.getRequests().put(resource.key, new Quantity(resource.text(request)));
  }

  private void requireWithinQuotas(
      ResourceBounds bounds, long request, long limit, String subject, String advice) {
    boolean byLimit = limit > bounds.limitQuota();
    if (byLimit || request > bounds.requestQuota()) {
      Resource resource = bounds.resource();
      throw GleanerException.configuration(
          "%s needs %s of %s.%s, but the whole quota of namespace %s is %s. %s"
              .formatted(
                  subject,
                  resource.text(byLimit ? limit : request),
                  byLimit ? "limits" : "requests",
                  resource.key,
                  namespace,
                  resource.text(byLimit ? bounds.limitQuota() : bounds.requestQuota()),
                  advice));
    }
  }
}
