package io.gleaner.coordinator.items.order;

import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.OwnPath;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A stable sort of items by descending weight, for lists that do not fit in memory. It writes
 * sorted runs to a scratch file, and then merges them.
 */
final class ExternalSort implements AutoCloseable {
  /** Approximates the heap that an item takes in addition to its body. */
  private static final int ITEM_OVERHEAD_BYTES = 96;

  private final AppendChannel scratch;
  private final long maxRunBytes;
  private final List<Weighted> unsorted = new ArrayList<>();
  private final PriorityQueue<Run> runs =
      new PriorityQueue<>(
          Comparator.<Run>comparingDouble(run -> -run.weight).thenComparingLong(run -> run.offset));
  private long unsortedBytes;

  ExternalSort(OwnPath scratchFile, long maxRunBytes) throws IOException {
    this.maxRunBytes = maxRunBytes;
    this.scratch = scratchFile.openAndDelete(AppendChannel::new);
  }

  void add(WorkItem item, double weight) throws IOException {
    unsorted.add(new Weighted(item, weight));
    unsortedBytes += item.body().size() + ITEM_OVERHEAD_BYTES;
    if (unsortedBytes >= maxRunBytes) {
      writeRun();
    }
  }

  /** Removes and returns the heaviest item, or returns null if none is left. */
  @Nullable WorkItem poll() throws IOException {
    if (!unsorted.isEmpty()) {
      writeRun();
    }
    Run run = runs.poll();
    if (run == null) {
      return null;
    }
    WorkItem item = SortRecords.readItem(run.reader);
    advance(run);
    return item;
  }

  private void writeRun() throws IOException {
    Run run = new Run(scratch.channel(), scratch.length(), unsorted.size());
    unsorted.sort(Comparator.comparingDouble(each -> -each.weight()));
    for (Weighted each : unsorted) {
      SortRecords.writeWeight(scratch, each.weight());
      SortRecords.writeItem(scratch, each.item());
    }
    scratch.flush();
    unsorted.clear();
    unsortedBytes = 0;
    advance(run);
  }

  /** Queues a run by its next weight. The item stays on disk until its turn, as it may be large. */
  private void advance(Run run) throws IOException {
    if (run.remaining > 0) {
      run.remaining--;
      run.weight = SortRecords.readWeight(run.reader);
      runs.add(run);
    }
  }

  @Override
  public void close() {
    scratch.close();
  }

  private record Weighted(WorkItem item, double weight) {}

  /** A sorted part of the list in the scratch file. */
  private static final class Run {
    final long offset;
    final RecordReader reader;
    int remaining;
    double weight;

    Run(FileChannel file, long offset, int items) {
      this.offset = offset;
      this.reader = new RecordReader(file, offset);
      this.remaining = items;
    }
  }
}
