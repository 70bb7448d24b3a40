package io.gleaner.worker.handler;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemNeeds.Limits;
import io.gleaner.worker.resources.Allocation;
import io.gleaner.worker.resources.Allocator;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The input for one attempt at one item. Attempts and slots are numbered from 1.
 *
 * @param ahead supplies further items of the same slot for pipelining, possibly none. The handler
 *     may begin them early. While {@link Handler#isAhead} is true, the worker still calls {@link
 *     Handler#start} for each in turn, or else cancels them with {@link Handler#takeBack}.
 * @param outOfMemory how many earlier attempts at the item ran out of memory
 * @param checkpoint the item's checkpoint folder, or null if it has none
 * @param limits the item's own resources and time limit, or null if all items have the same
 */
public record Assignment(
    String job,
    long index,
    int attempt,
    long token,
    int slot,
    Bytes item,
    Supplier<List<Assignment>> ahead,
    int outOfMemory,
    @Nullable Path checkpoint,
    @Nullable Limits limits,
    ItemNames names) {
  /** Rejects a negative index, and an attempt or slot number below 1. */
  public Assignment {
    if (index < 0 || attempt < 1 || slot < 1) {
      throw new IllegalArgumentException(
          "index " + index + ", attempt " + attempt + ", slot " + slot);
    }
  }

  /** Creates the assignment of an item without a checkpoint folder. */
  public Assignment(
      String job,
      long index,
      int attempt,
      long token,
      int slot,
      Bytes item,
      Supplier<List<Assignment>> ahead,
      int outOfMemory) {
    this(
        job,
        index,
        attempt,
        token,
        slot,
        item,
        ahead,
        outOfMemory,
        null,
        null,
        ItemNames.WITHOUT_KEY);
  }

  /** Creates the assignment of an item that has never run out of memory. */
  public Assignment(
      String job,
      long index,
      int attempt,
      long token,
      int slot,
      Bytes item,
      Supplier<List<Assignment>> ahead) {
    this(job, index, attempt, token, slot, item, ahead, 0);
  }

  /** Returns the item's number and name for a message. */
  public String describe() {
    return names.describe(index, item);
  }

  /** Returns the item together with its index. */
  public WorkItem workItem() {
    return new WorkItem(index, item);
  }

  /**
   * Returns this attempt with another text as its item, and without further items for pipelining.
   */
  public Assignment alone(Bytes otherItem) {
    return new Assignment(
        job,
        index,
        attempt,
        token,
        slot,
        otherItem,
        List::of,
        outOfMemory,
        checkpoint,
        limits,
        names);
  }

  /** Returns this attempt as if its item had never run out of memory. */
  public Assignment withUsualMemory() {
    return new Assignment(
        job, index, attempt, token, slot, item, ahead, 0, checkpoint, limits, names);
  }

  /** Returns this attempt with only those items for pipelining that precede the first match. */
  public Assignment aheadUntil(Predicate<Bytes> match) {
    Supplier<List<Assignment>> fewer =
        () -> ahead.get().stream().takeWhile(next -> !match.test(next.item)).toList();
    return new Assignment(
        job, index, attempt, token, slot, item, fewer, outOfMemory, checkpoint, limits, names);
  }

  /**
   * Returns this attempt with a checkpoint folder. It has no further items for pipelining, because
   * their folders do not exist yet.
   */
  Assignment withCheckpoint(Path folder) {
    return new Assignment(
        job, index, attempt, token, slot, item, List::of, outOfMemory, folder, limits, names);
  }

  /**
   * Returns this attempt with its own limits. It has no further items for pipelining, because
   * theirs may differ.
   */
  Assignment withLimits(Limits own) {
    return new Assignment(
        job, index, attempt, token, slot, item, List::of, outOfMemory, checkpoint, own, names);
  }

  /**
   * Waits until the item's resources are free, and takes them. Returns null if it is stopped first.
   */
  public @Nullable Allocation allocateFrom(Allocator machine, BooleanSupplier stopped) {
    return machine.allocate(job, limits == null ? null : limits.size(), outOfMemory, stopped);
  }
}
