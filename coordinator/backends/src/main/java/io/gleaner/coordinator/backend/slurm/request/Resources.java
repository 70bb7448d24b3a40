package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.item.Size;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An amount of CPUs, memory and GPUs: what an item needs, or what a node has.
 *
 * @param memory in MiB, which is Slurm's unit; 0 if an item's need is not known
 */
public record Resources(double cpus, double memory, double gpus) {
  /** Stands for an infinite amount in a {@link Size}. */
  static final long UNLIMITED_AMOUNT = 1L << 53;

  /** The memory that an allocation gets for the worker itself, in MiB. */
  private static final long WORKER_MEMORY = Capacity.WORKER_MEMORY / MemorySize.MIB;

  /** Keeps a product such as 10 times 0.1 from being rounded to the wrong side. */
  private static final double TOLERANCE = 1e-6;

  /** Matches the GPUs in a list of generic resources, such as {@code gpu:a100:4(S:0-1)}. */
  private static final Pattern GPUS =
      Pattern.compile(
          "(?:^|,)(?:gres[:/])?gpu(?::(?![0-9]+(?:[,(]|$))[^:,(]+)?(?::([0-9]{1,6}))?(?=[,(]|$)");

  private static final Pattern SIZE = Pattern.compile("([0-9]{1,12})([KMGT]?)B?");

  /** Returns what one item needs, which is one CPU unless the user says otherwise. */
  public static Resources of(ItemResources item) {
    return new Resources(
        item.cpus() > 0 ? item.cpus() : 1,
        (double) item.memoryBytes() / MemorySize.MIB,
        (double) item.devicesPerItem() / item.itemsPerDevice());
  }

  /** Converts the size of one or more items, which get one CPU if they state none. */
  public static Resources of(Size size) {
    return new Resources(
        size.milliCpus() > 0 ? (double) size.milliCpus() / ItemResources.PARTS : 1,
        (double) size.memoryBytes() / MemorySize.MIB,
        (double) size.milliGpus() / ItemResources.PARTS);
  }

  /** Returns what items may reserve of these resources, beside their worker. */
  public Size capacity() {
    return new Size(
        amount(cpus * ItemResources.PARTS),
        amount((memory - WORKER_MEMORY) * MemorySize.MIB),
        amount(gpus * ItemResources.PARTS));
  }

  private static long amount(double number) {
    return Math.max(0, Math.min(Math.round(number), UNLIMITED_AMOUNT));
  }

  /** Returns how many items fit into these resources, beside their worker. */
  public int slotsFor(Resources item) {
    double slots = cpus / item.cpus;
    if (item.memory > 0) {
      slots = Math.min(slots, (memory - WORKER_MEMORY) / item.memory);
    }
    if (item.gpus > 0) {
      slots = Math.min(slots, gpus / item.gpus);
    }
    return (int) Math.max(0, slots + TOLERANCE);
  }

  /** Returns the whole numbers that a worker needs to run this many such items at once. */
  Resources times(int slots) {
    return new Resources(
        Math.max(1, roundUp(cpus * slots)),
        memory > 0 ? roundUp(memory * slots) + WORKER_MEMORY : 0,
        roundUp(gpus * slots));
  }

  private static double roundUp(double number) {
    return Math.max(0, Math.ceil(number - TOLERANCE));
  }

  /** Counts the GPUs in a list of generic resources. */
  static int gpusIn(String resources) {
    return GPUS.matcher(resources)
        .results()
        .mapToInt(gpus -> gpus.group(1) == null ? 1 : Integer.parseInt(gpus.group(1)))
        .sum();
  }

  /** Converts a size such as {@code 4G} to MiB. Anything else, and 0, mean no limit. */
  public static double mebibytes(String size) {
    Matcher parts = SIZE.matcher(size.toUpperCase(Locale.ROOT));
    if (!parts.matches() || Long.parseLong(parts.group(1)) == 0) {
      return Double.POSITIVE_INFINITY;
    }
    int power = parts.group(2).isEmpty() ? 0 : "KMGT".indexOf(parts.group(2)) - 1;
    return Long.parseLong(parts.group(1)) * Math.pow(1024, power);
  }
}
