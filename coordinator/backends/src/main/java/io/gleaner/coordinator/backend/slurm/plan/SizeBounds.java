package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.item.Size;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
  private final Map<Size, Instant> postponedUntil = new HashMap<>();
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
    return largest.stream().anyMatch(size::fitsIn)
        && postponedUntil.keySet().stream().noneMatch(it -> it.fitsIn(size));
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

  /** Returns true if Slurm may have refused an allocation because of this item's size. */
  boolean mayBlame(Size item) {
    return !item.fitsIn(common) && !isProven(item);
  }

  /** Holds back this size and all larger ones for a time, without giving up their items. */
  void postpone(Size item, Instant until) {
    postponedUntil.put(item, until);
    anyRefused = true;
  }

  /** Allows the sizes whose time has come again, and returns true if there were any. */
  boolean resume(Instant now) {
    return !isInDoubt() && postponedUntil.values().removeIf(now::isAfter);
  }

  /** Rules out this size and all larger ones. */
  void refuse(Size item) {
    List<Size> left =
        Stream.concat(Stream.of(common), largest.stream().flatMap(room -> without(room, item)))
            .filter(common::fitsIn)
            .distinct()
            .toList();
    largest =
        left.stream().filter(room -> left.stream().filter(room::fitsIn).count() == 1).toList();
    anyRefused = true;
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
