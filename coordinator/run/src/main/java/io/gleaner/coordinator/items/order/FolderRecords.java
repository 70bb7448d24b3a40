package io.gleaner.coordinator.items.order;

import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.fill.FillRecords;
import io.gleaner.coordinator.items.fill.SortableItems;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.StartOrder;
import java.util.Optional;

/** Keeps a filler's records, including the order of a sorted list, among the files of its Job. */
public record FolderRecords(JobFiles files) implements FillRecords {
  @Override
  public Optional<HighWaterMark> plannedList() {
    return files.plannedList();
  }

  @Override
  public boolean mayMissItems() {
    return files.mayMissItems();
  }

  @Override
  public void mayMissItems(boolean may) {
    files.mayMissItems(may);
  }

  @Override
  public long keptItems() {
    return files.earlier().rewritten() == null ? 0 : files.earlier().standing().length();
  }

  @Override
  public SortableItems sorted(ItemSource input, StartOrder order) {
    return new SortedItems(input, order, files);
  }
}
