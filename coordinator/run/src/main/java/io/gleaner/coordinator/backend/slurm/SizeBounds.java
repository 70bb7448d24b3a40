package io.gleaner.coordinator.backend.slurm;

import io.gleaner.item.Size;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Knows which items can get an allocation: those that fit on a node, unless Slurm has refused an
 * allocation for a single item that was no larger.
 */
final class SizeBounds {
  private final Size common;
  private final Set<Size> started = new HashSet<>();
  private List<Size> largest;
  private boolean anyRefused;

  /**
   * Creates the bounds of a partition.
   *
   * @param nodes the largest capacity on each kind of node
   * @param common what every item needs. If no node has that, Slurm is left to say what is wrong.
   */
  SizeBounds(List<Size> nodes, Size common) {
    this.common = common;
    this.largest =
        nodes.stream().anyMatch(common::fitsIn) ? nodes : nodes.stream().map(common::max).toList();
  }

  boolean allows(Size size) {
    return largest.stream().anyMatch(size::fitsIn);
  }

  void noteStarted(Shape shape) {
    started.add(shape.capacity());
  }

  /** Returns true if Slurm has started an allocation with room for this size. */
  boolean isProven(Size size) {
    return started.stream().anyMatch(size::fitsIn);
  }

  /** Returns true while Slurm's refusals may be due to the user's options instead of the sizes. */
  boolean isInDoubt() {
    return anyRefused && started.isEmpty();
  }

  /** Returns the largest capacities, unless they are in doubt. */
  Optional<List<Size>> largest() {
    return isInDoubt() ? Optional.empty() : Optional.of(largest);
  }

  /** Rules out this size and all larger ones. Returns false if the size cannot be to blame. */
  boolean refuse(Size item) {
    if (item.fitsIn(common) || isProven(item)) {
      return false;
    }
    List<Size> left =
        Stream.concat(Stream.of(common), largest.stream().flatMap(room -> without(room, item)))
            .filter(common::fitsIn)
            .distinct()
            .toList();
    largest =
        left.stream().filter(room -> left.stream().filter(room::fitsIn).count() == 1).toList();
    anyRefused = true;
    return true;
  }

  /** Returns the largest parts of a capacity that are too small for an item, in Slurm's units. */
  private static Stream<Size> without(Size room, Size item) {
    if (!item.fitsIn(room)) {
      return Stream.of(room);
    }
    return Stream.of(
        new Size(
            below(item.milliCpus(), ItemResources.PARTS), room.memoryBytes(), room.milliGpus()),
        new Size(room.milliCpus(), below(item.memoryBytes(), MemorySize.MIB), room.milliGpus()),
        new Size(
            room.milliCpus(), room.memoryBytes(), below(item.milliGpus(), ItemResources.PARTS)));
  }

  private static long below(long amount, long unit) {
    return Math.floorDiv(amount - 1, unit) * unit;
  }
}
