package io.gleaner.coordinator.backend.slurm.scheduler;

import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.MemorySize;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The nodes of a surrounding job that have not been left out. The class is thread-safe. */
public final class UsableNodes {
  private final Map<String, Resources> nodes = new LinkedHashMap<>();
  private final Set<String> leftOut = new HashSet<>();

  public synchronized void add(String name, Resources resources) {
    nodes.put(name, resources);
  }

  public synchronized void leaveOut(String name) {
    leftOut.add(name);
  }

  synchronized void readmit(String name) {
    leftOut.remove(name);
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
    return nodes.keySet().stream().filter(name -> !leftOut.contains(name)).toList();
  }

  public synchronized Resources resources(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  public synchronized List<Size> capacities() {
    return names().stream().map(this::resources).map(Resources::capacity).toList();
  }
}
