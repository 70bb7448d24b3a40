package io.gleaner.agent;

import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import java.util.List;
import java.util.Map;

/**
 * How many items a host runs at once.
 *
 * @param usual the number if the user gives none: one per processor, or as many as fit
 * @param max the most that fit into the host's CPUs, memory and GPUs
 */
public record HostCapacity(int usual, int max) {
  /** The most items that any host runs at once. */
  public static final int MAX_SLOTS = 1000;

  /** Measures this machine. Throws a configuration error if not even one item fits. */
  public static HostCapacity measure(ItemResources needs, Map<String, String> env) {
    if (!needs.isStated()) {
      return new HostCapacity(
          Math.min(Runtime.getRuntime().availableProcessors(), MAX_SLOTS), MAX_SLOTS);
    }
    Capacity capacity = Capacity.of(needs, env);
    return new HostCapacity(capacity.defaultSlots(MAX_SLOTS), capacity.fit(MAX_SLOTS, fewer -> {}));
  }

  /** Returns what each item needs, as an argument for the agent. */
  public static String encode(ItemResources needs) {
    return "%s %s %s %s"
        .formatted(
            needs.cpus(), needs.memoryBytes(), needs.gpus(), String.join(" ", needs.gpuDevices()))
        .strip();
  }

  static ItemResources decode(String needs) {
    List<String> words = List.of(needs.split(" ", -1));
    return new ItemResources(
        Double.parseDouble(words.get(0)),
        Long.parseLong(words.get(1)),
        Double.parseDouble(words.get(2)),
        words.subList(3, words.size()));
  }
}
