package io.gleaner.coordinator.items.order;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.fill.SortableItems;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.item.WorkItem;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** An input whose items start in descending order of their weights. It does not close the input. */
public final class SortedItems implements SortableItems {
  private final ItemSource input;
  private final StartOrder order;
  private final JobFiles files;
  private volatile boolean sorted;

  /** Wraps an input whose order is kept among these files. */
  public SortedItems(ItemSource input, StartOrder order, JobFiles files) {
    this.input = input;
    this.order = order;
    this.files = files;
  }

  @Override
  public HighWaterMark sort(long accepted, StopToken stop, Consumer<WorkItem> seen) {
    HighWaterMark all = storedForInput(stop).orElseGet(() -> write(accepted, stop, seen));
    sorted = true;
    return all;
  }

  private Optional<HighWaterMark> storedForInput(StopToken stop) {
    if (!Files.exists(files.order())) {
      return Optional.empty();
    }
    try (OrderFile stored = OrderFile.open(files.order());
        ItemCursor list = input.bufferedItems()) {
      ItemDigest digest = new ItemDigest();
      for (WorkItem item = list.next(); item != null; item = list.next()) {
        stop.goOnOrThrow(Duration.ZERO);
        digest.add(item.body());
      }
      return Optional.of(digest.mark()).filter(stored.input()::equals);
    }
  }

  private HighWaterMark write(long accepted, StopToken stop, Consumer<WorkItem> seen) {
    try (ItemCursor list = input.bufferedItems()) {
      return OrderFile.write(files, list.watchedBy(seen), new Weigher(order, accepted), stop);
    }
  }

  /** Returns whether {@link #sort} has finished. May be called from any thread. */
  public boolean isSorted() {
    return sorted;
  }

  /** Opens the stored order. Any thread may call this once {@link #sort} has finished. */
  @Override
  public OrderFile inStartOrder() {
    if (!sorted) {
      throw new IllegalStateException("the items are not sorted yet");
    }
    return OrderFile.open(files.order());
  }

  @Override
  public ItemCursor items() {
    return input.items();
  }

  @Override
  public OptionalLong total() {
    return input.total();
  }

  @Override
  public void sync() {
    input.sync();
  }

  @Override
  public void reject() {
    input.reject();
  }
}
