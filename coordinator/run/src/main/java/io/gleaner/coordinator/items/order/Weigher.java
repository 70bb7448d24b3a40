package io.gleaner.coordinator.items.order;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileTree;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemValue;
import io.gleaner.settings.Weight;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the weights of the items of one list. Not thread-safe. */
public final class Weigher {
  private final StartOrder order;
  private final ItemValue value;
  private final long accepted;

  /**
   * The unit of the weights so far. A plain number counts as bytes or seconds, so it suits both.
   */
  private Weight.Kind unit = Weight.Kind.NUMBER;

  /**
   * Creates a weigher for a list whose first {@code accepted} items the Job has already. Those
   * weigh nothing if their files have gone since.
   */
  Weigher(StartOrder order, long accepted) {
    this.order = order;
    this.value = new ItemValue(order.template(), order.columns());
    this.accepted = accepted;
  }

  /** Returns a check that throws for an item whose cell is no weight. It reads no files. */
  public static Consumer<WorkItem> cellCheck(Optional<StartOrder> order) {
    if (order.isEmpty() || order.get().bySize()) {
      return item -> {};
    }
    Weigher weigher = new Weigher(order.get(), 0);
    return item -> weigher.weigh(item, pause -> true);
  }

  /** Returns an item's weight, or throws a configuration error that names the item. */
  double weigh(WorkItem item, StopToken stop) {
    Bytes text = value.of(item);
    if (text == null) {
      throw refusal(
          item,
          value.hasColumns(item)
              ? "its value is empty. Give every item a value."
              : "it has no such column. Check the placeholder's spelling.");
    }
    return order.bySize() ? sizeOf(item, text, stop) : parse(item, text);
  }

  /** Returns whether the weights so far are durations, which {@link #weigh} returns in seconds. */
  boolean readsSeconds() {
    return unit == Weight.Kind.DURATION;
  }

  private double parse(WorkItem item, Bytes text) {
    Weight weight;
    try {
      weight = Weight.parse(text.text());
    } catch (GleanerException e) {
      throw refusal(item, String.valueOf(e.getMessage()));
    }
    if (unit == Weight.Kind.NUMBER) {
      unit = weight.kind();
    } else if (weight.kind() != Weight.Kind.NUMBER && weight.kind() != unit) {
      throw refusal(
          item,
          "the list has both sizes and durations. Use one kind: 5M is a size, and 5m is five minutes.");
    }
    return weight.kind() == Weight.Kind.DURATION ? weight.amount() / 1000 : weight.amount();
  }

  private double sizeOf(WorkItem item, Bytes name, StopToken stop) {
    if (name.latin1().indexOf('\0') >= 0) {
      throw refusal(item, "a file's name cannot contain a NUL character.");
    }
    try {
      FileTree tree = new FileTree(RawPath.of(name));
      long bytes = 0;
      for (FileTree.Entry entry = tree.next(); entry != null; entry = tree.next()) {
        bytes += entry.attributes().isRegularFile() ? entry.attributes().size() : 0;
        stop.goOnOrThrow(Duration.ZERO);
      }
      return (double) bytes;
    } catch (IOException e) {
      if (item.index() < accepted) {
        return 0;
      }
      throw refusal(
          item,
          "cannot read the size of %s: %s. Every item's file must be on this machine."
              .formatted(name, DiskSpace.reason(e)));
    }
  }

  private GleanerException refusal(WorkItem item, String problem) {
    return GleanerException.configuration(
        "Cannot sort %s by %s: %s".formatted(item, order.template(), problem));
  }
}
