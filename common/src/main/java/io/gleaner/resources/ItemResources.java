package io.gleaner.resources;

import java.math.BigDecimal;
import java.util.List;

/**
 * What each item needs while it runs. An amount of 0 means that the user has not stated one.
 *
 * @param cpus the number of CPUs, which may be a fraction
 * @param memoryBytes the memory of an item that has not yet run out of memory
 * @param gpus a whole number of GPUs, or a fraction of one
 * @param gpuDevices the GPUs to hand out, or an empty list if each worker finds its own
 */
public record ItemResources(double cpus, long memoryBytes, double gpus, List<String> gpuDevices) {
  /** The resources of an item whose needs are not stated. */
  public static final ItemResources NONE = new ItemResources(0, 0, 0, List.of());

  /** The number of parts into which a CPU or a GPU can be divided. */
  public static final int PARTS = 1000;

  /** Copies the list of devices. */
  public ItemResources {
    gpuDevices = List.copyOf(gpuDevices);
  }

  /** Returns true if any amount is stated. */
  public boolean isStated() {
    return cpus > 0 || memoryBytes > 0 || gpus > 0;
  }

  /** Returns the CPUs in thousandths. */
  public long milliCpus() {
    return Math.round(cpus * PARTS);
  }

  /** Returns how many GPUs an item uses, wholly or in part. */
  public int devicesPerItem() {
    return (int) Math.ceil(gpus);
  }

  /** Returns how many items may use one GPU at the same time. */
  public int itemsPerDevice() {
    // The margin keeps a rounding error from turning 1 / 0.2 into 4.
    return gpus > 0 && gpus < 1 ? (int) (1 / gpus + 1e-9) : 1;
  }

  /** Formats a number of CPUs or GPUs without an exponent or trailing zeros. */
  public static String text(double amount) {
    return BigDecimal.valueOf(amount).stripTrailingZeros().toPlainString();
  }
}
