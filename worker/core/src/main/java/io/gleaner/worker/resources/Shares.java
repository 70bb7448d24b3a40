package io.gleaner.worker.resources;

import static io.gleaner.resources.ItemResources.PARTS;

import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The shares of CPUs, memory and GPUs that one item has taken so far. Not thread-safe. */
final class Shares {
  private final RangeLocks locks;
  private final Capacity capacity;
  private final String scope;
  private final long milliGpus;
  private final List<Portion> cpusAndMemory = new ArrayList<>();
  private final Map<String, Portion> gpus = new LinkedHashMap<>();

  /**
   * Creates an empty set of shares.
   *
   * @param scope names the workers that share the resources
   * @param size what the item may use
   */
  Shares(RangeLocks locks, Capacity capacity, String scope, Size size) {
    this.locks = locks;
    this.capacity = capacity;
    this.scope = scope;
    this.milliGpus = size.milliGpus();
    if (size.milliCpus() > 0) {
      cpusAndMemory.add(cpus(size.milliCpus()));
    }
    if (size.memoryBytes() > 0) {
      cpusAndMemory.add(memory(size.memoryBytes()));
    }
  }

  private Portion cpus(long milliCpus) {
    String name = scope + " cpus " + capacity.milliCpus().scope();
    return capacity.needs().varies(Resource.CPUS)
        ? new Portion(locks, name, 1, capacity.milliCpus().amount(), milliCpus)
        : new Portion(locks, name, milliCpus, capacity.itemsByCpus(), 1);
  }

  private Portion memory(long bytes) {
    String name = scope + " memory " + capacity.memory().scope();
    if (capacity.needs().varies(Resource.MEMORY)) {
      // Amounts are rounded down, so that items whose bytes fit also fit in units.
      return new Portion(
          locks, name, 1, capacity.memoryForItems() / MemorySize.MIB, bytes / MemorySize.MIB);
    }
    long each = capacity.needs().memoryBytes();
    return new Portion(
        locks, name, each / MemorySize.MIB, capacity.itemsByMemory(), -Math.floorDiv(-bytes, each));
  }

  /** Takes free shares that are still missing, and returns true once none is. */
  boolean fill() {
    cpusAndMemory.forEach(Portion::fill);
    if (capacity.needs().varies(Resource.GPUS)) {
      packGpus();
    } else {
      spreadGpus();
    }
    return hasCpusAndMemory() && hasGpus();
  }

  boolean hasCpusAndMemory() {
    return cpusAndMemory.stream().allMatch(Portion::isFull);
  }

  private boolean hasGpus() {
    return (long) gpus.size() * PARTS >= milliGpus;
  }

  /** Takes the first part of every device before the second of any, which spreads items evenly. */
  private void spreadGpus() {
    int parts = capacity.needs().itemsPerDevice();
    for (int usable = 1; usable <= parts && !hasGpus(); usable++) {
      for (String device : capacity.gpus().names()) {
        takeGpu(device, new Portion(locks, gpuName(device), PARTS / parts, usable, 1));
      }
    }
  }

  /**
   * Takes the fullest devices that have room, which keeps whole ones for the items that need them.
   */
  private void packGpus() {
    capacity.gpus().names().stream()
        .map(device -> Map.entry(device, new Portion(locks, gpuName(device), 1, PARTS, milliGpus)))
        .sorted(Comparator.comparingLong(entry -> entry.getValue().unitsLeft()))
        .forEachOrdered(entry -> takeGpu(entry.getKey(), entry.getValue()));
  }

  private String gpuName(String device) {
    return scope + " gpu " + device;
  }

  private void takeGpu(String device, Portion portion) {
    if (!hasGpus() && portion.fill()) {
      gpus.put(device, portion);
    } else {
      portion.release();
    }
  }

  /** Returns the GPUs of which this has a share. */
  List<String> devices() {
    return List.copyOf(gpus.keySet());
  }

  /** Gives all shares back. */
  void release() {
    cpusAndMemory.forEach(Portion::release);
    gpus.values().forEach(Portion::release);
    gpus.clear();
  }
}
