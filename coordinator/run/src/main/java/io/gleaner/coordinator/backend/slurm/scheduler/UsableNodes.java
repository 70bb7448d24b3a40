package io.gleaner.coordinator.backend.slurm.scheduler;

import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.MemorySize;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The nodes of a surrounding job that have not been left out. The class is thread-safe. */
public final class UsableNodes {
  private final Map<String, Resources> nodes = new LinkedHashMap<>();

  public synchronized void add(String name, Resources resources) {
    nodes.put(name, resources);
  }

  public synchronized void leaveOut(String name) {
    nodes.remove(name);
  }

  /** Notes the memory that a worker has for its items, which counts where Slurm sets no limit. */
  public synchronized void noteMemory(String name, long bytes) {
    Resources node = nodes.get(name);
    if (node != null && Double.isInfinite(node.memory())) {
      double memory = (double) (bytes + Capacity.WORKER_MEMORY) / MemorySize.MIB;
      nodes.put(name, new Resources(node.cpus(), memory, node.gpus()));
    }
  }

  public synchronized List<String> names() {
    return List.copyOf(nodes.keySet());
  }

  public synchronized Resources resources(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  public synchronized List<Size> capacities() {
    return nodes.values().stream().map(Resources::capacity).toList();
  }
}
