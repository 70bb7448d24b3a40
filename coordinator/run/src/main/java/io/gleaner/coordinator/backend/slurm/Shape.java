package io.gleaner.coordinator.backend.slurm;

import io.gleaner.item.Size;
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
record Shape(int items, Size least, Size largest, Size capacity) {
  /** A regular expression for the result of {@link #text}. */
  static final String FORMAT = "[1-9][0-9]{0,7}(?: [0-9]{1,18}){9}";

  /** Reads a text that matches {@link #FORMAT}. */
  static Shape parse(String text) {
    long[] numbers = Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    return new Shape((int) numbers[0], sizeAt(numbers, 1), sizeAt(numbers, 4), sizeAt(numbers, 7));
  }

  private static Size sizeAt(long[] numbers, int start) {
    return new Size(numbers[start], numbers[start + 1], numbers[start + 2]);
  }

  String text() {
    return items
        + Stream.of(least, largest, capacity)
            .map(it -> " " + it.milliCpus() + " " + it.memoryBytes() + " " + it.milliGpus())
            .collect(Collectors.joining());
  }

  /** Returns the settings of a worker with this size. */
  HandlerSettings applyTo(HandlerSettings handler) {
    // A worker that is told 0 measures its node, which is right only if Slurm sets no limit.
    long memory =
        capacity.memoryBytes() == Resources.UNLIMITED_AMOUNT
            ? 0
            : Math.max(MemorySize.MIB, capacity.memoryBytes());
    return handler.forWorker(new Size(capacity.milliCpus(), memory, capacity.milliGpus()), least);
  }
}
