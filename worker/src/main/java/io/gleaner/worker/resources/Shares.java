package io.gleaner.worker.resources;

import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.ArrayList;
import java.util.List;

/**
 * The shares of CPUs, memory and GPUs that one item has taken so far. A share is what one item
 * needs, and taking it means locking its range in the region of its resource.
 */
final class Shares {
  private final RangeLocks locks;
  private final Capacity capacity;
  private final String scope;
  private final long memorySharesWanted;

  private final List<Long> cpus = new ArrayList<>();
  private final List<Long> memory = new ArrayList<>();
  private final List<Long> gpus = new ArrayList<>();
  private final List<String> devices = new ArrayList<>();

  /**
   * Creates an empty set of shares.
   *
   * @param scope names the workers that share the resources
   * @param memoryBytes the memory that the item may use
   */
  Shares(RangeLocks locks, Capacity capacity, String scope, long memoryBytes) {
    this.locks = locks;
    this.capacity = capacity;
    this.scope = scope;
    long each = capacity.needs().memoryBytes();
    this.memorySharesWanted =
        each == 0 ? 0 : Math.min(-Math.floorDiv(-memoryBytes, each), capacity.itemsByMemory());
  }

  /** Takes free shares that are still missing, and returns true once none is. */
  boolean fill() {
    ItemResources needs = capacity.needs();
    if (needs.cpus() > 0) {
      String name = "cpus " + capacity.milliCpus().scope();
      take(name, needs.milliCpus(), capacity.itemsByCpus(), 1, cpus);
    }
    if (needs.memoryBytes() > 0) {
      String name = "memory " + capacity.memory().scope();
      long size = needs.memoryBytes() / MemorySize.MIB;
      take(name, size, capacity.itemsByMemory(), memorySharesWanted, memory);
    }
    takeGpus(needs);
    return (needs.cpus() == 0 || !cpus.isEmpty())
        && memory.size() == memorySharesWanted
        && devices.size() == needs.devicesPerItem();
  }

  private void take(String resource, long size, long count, long wanted, List<Long> taken) {
    long region = RangeLocks.region(scope + " " + resource);
    for (long share = 0; share < count && taken.size() < wanted; share++) {
      long offset = region + share * size;
      if (locks.tryLock(offset, size)) {
        taken.add(offset);
      }
    }
  }

  /** Takes the first part of every device before the second of any, which spreads items evenly. */
  private void takeGpus(ItemResources needs) {
    long size = ItemResources.PARTS / needs.itemsPerDevice();
    for (int part = 0; part < needs.itemsPerDevice(); part++) {
      for (String device : capacity.gpus().names()) {
        if (devices.size() == needs.devicesPerItem()) {
          return;
        }
        long offset = RangeLocks.region(scope + " gpu " + device) + part * size;
        if (locks.tryLock(offset, size)) {
          gpus.add(offset);
          devices.add(device);
        }
      }
    }
  }

  /** Returns the GPUs of which this has a share. */
  List<String> devices() {
    return List.copyOf(devices);
  }

  /** Gives all shares back. */
  void release() {
    for (List<Long> taken : List.of(cpus, memory, gpus)) {
      taken.forEach(locks::unlock);
      taken.clear();
    }
    devices.clear();
  }
}
