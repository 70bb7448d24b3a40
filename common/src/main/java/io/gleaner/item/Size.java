package io.gleaner.item;

/**
 * The resources that an item needs, or that a worker has for its items. CPUs and GPUs are counted
 * in thousandths.
 */
public record Size(long milliCpus, long memoryBytes, long milliGpus) {

  /** No resources at all. */
  public static final Size NONE = new Size(0, 0, 0);

  /** Returns true if no amount is greater than that of {@code room}. */
  public boolean fitsIn(Size room) {
    return milliCpus <= room.milliCpus
        && memoryBytes <= room.memoryBytes
        && milliGpus <= room.milliGpus;
  }

  /** Returns the sum of both sizes. */
  public Size plus(Size other) {
    return new Size(
        milliCpus + other.milliCpus, memoryBytes + other.memoryBytes, milliGpus + other.milliGpus);
  }

  /** Returns the smallest size into which either fits. */
  public Size max(Size other) {
    return new Size(
        Math.max(milliCpus, other.milliCpus),
        Math.max(memoryBytes, other.memoryBytes),
        Math.max(milliGpus, other.milliGpus));
  }
}
