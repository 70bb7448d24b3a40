package io.gleaner.agent;

import io.gleaner.config.ScratchLayout;
import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How many items a host runs at once.
 *
 * @param usual the number if the user gives none: one per processor, or as many as fit. For items
 *     with their own numbers of CPUs, it only measures the host
 * @param max the most that fit into the host's CPUs, memory and GPUs
 */
public record HostCapacity(int usual, int max) {
  /** The most items that any host runs at once. */
  public static final int MAX_SLOTS = ScratchLayout.MAX_WORKERS;

  /** Measures this machine. Throws a configuration error if not even one item fits. */
  public static HostCapacity measure(ItemResources needs, Map<String, String> env) {
    if (!needs.isStated()) {
      return new HostCapacity(
          Math.min(Runtime.getRuntime().availableProcessors(), MAX_SLOTS), MAX_SLOTS);
    }
    Capacity capacity = Capacity.of(needs, env);
    int limit =
        needs.varies(Resource.CPUS) ? Math.min(capacity.processors(), MAX_SLOTS) : MAX_SLOTS;
    return new HostCapacity(capacity.defaultSlots(limit), capacity.fit(MAX_SLOTS, fewer -> {}));
  }

  /** Returns what each item needs, as an argument for the agent. */
  public static String encode(ItemResources needs) {
    return "%s %s %s %s %s %s %s"
        .formatted(
            needs.cpus(),
            needs.memoryBytes(),
            needs.gpus(),
            needs.perItem().stream().map(Resource::name).sorted().collect(Collectors.joining(",")),
            needs.worker().milliCpus(),
            needs.worker().memoryBytes(),
            String.join(" ", needs.gpuDevices()))
        .strip();
  }

  static ItemResources decode(String needs) {
    List<String> words = List.of(needs.split(" ", -1));
    return new ItemResources(
        Double.parseDouble(words.get(0)),
        Long.parseLong(words.get(1)),
        Double.parseDouble(words.get(2)),
        words.subList(6, words.size()),
        Stream.of(Resource.values())
            .filter(it -> words.get(3).contains(it.name()))
            .collect(Collectors.toSet()),
        new Size(Long.parseLong(words.get(4)), Long.parseLong(words.get(5)), 0));
  }
}
