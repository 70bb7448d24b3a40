package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Size;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import io.gleaner.settings.HandlerSettings;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The size of a worker whose items differ in their needs.
 *
 * @param items how many items at once it is sized for
 * @param least it takes only items that need at least this much
 * @param largest the largest item that it is sized for
 * @param capacity what its items may reserve together
 */
public record Shape(int items, Size least, Size largest, Size capacity) {
  /** A regular expression for the result of {@link #text}. */
  public static final String FORMAT = "[1-9][0-9]{0,7}(?: [0-9]{1,18}){9}";

  /** Reads a text that matches {@link #FORMAT}. */
  public static Shape parse(String text) {
    long[] numbers = Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Shape((int) numbers[0], sizeAt(numbers, 1), sizeAt(numbers, 4), sizeAt(numbers, 7));
  }

  private static Size sizeAt(long[] numbers, int start) {
    return new Size(numbers[start], numbers[start + 1], numbers[start + 2]);
  }

  /** Returns the text that {@link #parse} reads. */
  public String text() {
    return items
        + Stream.of(least, largest, capacity)
            .map(it -> " " + it.milliCpus() + " " + it.memoryBytes() + " " + it.milliGpus())
            .collect(Collectors.joining());
  }

  /** Throws a configuration error if an option would contradict the size that a worker is told. */
  public static void requireCompatible(ItemResources needs, SbatchOptions options) {
    if (needs.perItem().isEmpty()) {
      return;
    }
    String conflict =
        "%s cannot be used on Slurm when items have their own sizes. Leave it out, or set the size of the allocations with sbatch's %s.";
    boolean reservesCpus = needs.cpus() > 0 || needs.varies(ItemResources.Resource.CPUS);
    boolean reservesMemory = needs.memoryBytes() > 0 || needs.varies(ItemResources.Resource.MEMORY);
    GleanerException.refuseIf(
        needs.worker().milliCpus() > 0, conflict.formatted("--worker-cpus", "--cpus-per-task"));
    GleanerException.refuseIf(
        needs.worker().memoryBytes() > 0, conflict.formatted("--worker-memory", "--mem"));
    GleanerException.refuseIf(
        reservesCpus && options.has("cpus-per-gpu"),
        conflict.formatted("--cpus-per-gpu", "--cpus-per-task"));
    GleanerException.refuseIf(
        reservesMemory && options.has("mem-per-gpu"), conflict.formatted("--mem-per-gpu", "--mem"));
  }

  /** Returns the settings of a worker with this size. */
  public HandlerSettings applyTo(HandlerSettings handler) {
    // A worker that is told 0 measures its node, which is right only if Slurm sets no limit.
    long memory =
        capacity.memoryBytes() == Resources.UNLIMITED_AMOUNT
            ? 0
            : Math.max(MemorySize.MIB, capacity.memoryBytes());
    return handler.forWorker(new Size(capacity.milliCpus(), memory, capacity.milliGpus()), least);
  }
}
