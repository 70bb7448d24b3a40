package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ResourceBounds.Resource;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.MemorySize;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Translates between what a worker's items may reserve and the resources of its container. */
final class ItemRequests {
  private static final String NVIDIA_GPU = "nvidia.com/gpu";
  private static final String NVIDIA_MIG = "nvidia.com/mig-";

  private ItemRequests() {}

  /** Requests CPUs, and memory for the items and the worker. An amount of 0 changes nothing. */
  static void request(ResourceRequirements container, long milliCpus, long memoryBytes) {
    if (milliCpus > 0) {
      container.getRequests().put("cpu", new Quantity(milliCpus + "m"));
    }
    if (memoryBytes > 0) {
      long bytes = memoryBytes + Capacity.WORKER_MEMORY;
      container
          .getRequests()
          .put("memory", new Quantity(-Math.floorDiv(-bytes, MemorySize.MIB) + "Mi"));
    }
  }

  /** Requests whole GPUs. With a count of 0, the container still shows which kind it had named. */
  static void requestGpus(ResourceRequirements container, long count) {
    String gpu = gpuKind(container);
    GleanerException.refuseIf(
        count > mostGpus(container),
        "The items of one pod need %s devices of %s, but a pod can use only one MIG device. Lower -c or --item-gpus, and raise -p instead."
            .formatted(count, gpu));
    if (count > 0 || container.getLimits().containsKey(gpu)) {
      Quantity quantity = new Quantity(String.valueOf(count));
      container.getRequests().put(gpu, quantity);
      container.getLimits().put(gpu, quantity);
    }
  }

  /** Returns the name of the resource by which the container asks for GPUs. */
  static String gpuKind(ResourceRequirements container) {
    return container.getLimits().keySet().stream()
        .filter(resource -> resource.endsWith("/gpu") || resource.startsWith("nvidia.com/"))
        .findFirst()
        .orElse(NVIDIA_GPU);
  }

  /**
   * CUDA does not number the MIG devices of one GPU, so items could not be told which is theirs.
   */
  static long mostGpus(ResourceRequirements container) {
    return gpuKind(container).startsWith(NVIDIA_MIG) ? 1 : Integer.MAX_VALUE;
  }

  /** A container sees only its own GPUs, numbered from 0, but its image may lack nvidia-smi. */
  static List<String> devices(long count) {
    return LongStream.range(0, count).mapToObj(String::valueOf).toList();
  }

  /**
   * Returns the CPUs and memory that requests or limits leave for items, or 0 where they are
   * silent.
   */
  static Size forItems(Map<String, Quantity> quantities) {
    long memory = Resource.MEMORY.in(quantities);
    return new Size(Resource.CPU.in(quantities), memory == 0 ? 0 : memoryForItems(memory), 0);
  }

  /** Returns what a container's memory leaves for items: whole mebibytes, and at least one. */
  static long memoryForItems(long bytes) {
    return Math.max(1, (bytes - Capacity.WORKER_MEMORY) / MemorySize.MIB) * MemorySize.MIB;
  }
}
