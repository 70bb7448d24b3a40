package io.gleaner.resources;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.resources.ControlGroups.Limit;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The CPUs, memory and GPUs that a process may use, and how many items fit into them.
 *
 * @param needs what each item needs
 * @param milliCpus the CPUs, in thousandths
 * @param memory the memory in bytes, including that of the worker itself
 * @param gpus the GPUs; none if the items need none
 */
public record Capacity(ItemResources needs, Limit milliCpus, Limit memory, GpuDevices gpus) {
  /** The memory that is set aside for the worker itself. */
  public static final long WORKER_MEMORY = 256 * MemorySize.MIB;

  /**
   * Measures what this process may use. Throws a configuration error if there is not enough memory
   * or there are not enough GPUs for one item.
   */
  public static Capacity of(ItemResources needs, Map<String, String> env) {
    return of(needs, env, ControlGroups.OWN, Runtime.getRuntime().availableProcessors());
  }

  /** Measures what a process in these control groups, with this many processors, may use. */
  public static Capacity of(
      ItemResources needs, Map<String, String> env, ControlGroups groups, int processors) {
    Limit memory = groups.memory();
    refuseIf(
        needs.memoryBytes() > memory.amount(),
        "--item-memory is %s, but this %s has only %s of memory."
            .formatted(
                MemorySize.text(needs.memoryBytes()),
                memory.scope().isEmpty() ? "machine" : "container or control group",
                MemorySize.text(memory.amount())));
    GpuDevices gpus =
        needs.gpus() > 0
            ? GpuDevices.find(needs.gpuDevices(), env, groups.root())
            : GpuDevices.NONE;
    refuseIf(
        needs.devicesPerItem() > gpus.names().size(),
        "--item-gpus is %s, but %s lists %s."
            .formatted(ItemResources.text(needs.gpus()), gpus.source(), describe(gpus)));
    return new Capacity(needs, groups.milliCpus(processors), memory, gpus);
  }

  /** Returns the memory that all items may use together, which is enough for at least one. */
  public long memoryForItems() {
    return Math.max(needs.memoryBytes(), memory.amount() - WORKER_MEMORY);
  }

  /** Returns how many items fit into the CPUs. One always does, although it may run slowly. */
  public long itemsByCpus() {
    return needs.cpus() > 0 ? Math.max(1, milliCpus.amount() / needs.milliCpus()) : Long.MAX_VALUE;
  }

  /** Returns how many items fit into the memory. */
  public long itemsByMemory() {
    return needs.memoryBytes() > 0 ? memoryForItems() / needs.memoryBytes() : Long.MAX_VALUE;
  }

  private long itemsByGpus() {
    return needs.gpus() > 0
        ? (long) gpus.names().size() * needs.itemsPerDevice() / needs.devicesPerItem()
        : Long.MAX_VALUE;
  }

  private long items() {
    return Math.min(itemsByCpus(), Math.min(itemsByMemory(), itemsByGpus()));
  }

  /**
   * Returns how many items to run at once if the user has not said, at most {@code max}. Unless
   * items state their CPUs or GPUs, that is at most one per processor.
   */
  public int defaultSlots(int max) {
    long processors = -Math.floorDiv(-milliCpus.amount(), ItemResources.PARTS);
    long slots = needs.cpus() > 0 || needs.gpus() > 0 ? items() : Math.min(items(), processors);
    return (int) Math.max(1, Math.min(slots, max));
  }

  /** Returns how many of the wanted items fit at once, and warns if that is fewer. */
  public int fit(int wanted, Consumer<String> warning) {
    long items = items();
    if (items >= wanted) {
      return wanted;
    }
    String why;
    if (items == itemsByGpus()) {
      why =
          "--item-gpus is %s and %s lists %s"
              .formatted(ItemResources.text(needs.gpus()), gpus.source(), describe(gpus));
    } else if (items == itemsByMemory()) {
      why =
          "--item-memory is %s and items may use %s in all"
              .formatted(MemorySize.text(needs.memoryBytes()), MemorySize.text(memoryForItems()));
    } else {
      why =
          "--item-cpus is %s and items may use %s in all"
              .formatted(
                  ItemResources.text(needs.cpus()),
                  ItemResources.text((double) milliCpus.amount() / ItemResources.PARTS));
    }
    warning.accept(
        "running only %s %s at once instead of %s, because %s."
            .formatted(items, items == 1 ? "item" : "items", wanted, why));
    return (int) items;
  }

  private static String describe(GpuDevices gpus) {
    int count = gpus.names().size();
    return count == 0 ? "no GPU" : count == 1 ? "1 GPU" : count + " GPUs";
  }
}
