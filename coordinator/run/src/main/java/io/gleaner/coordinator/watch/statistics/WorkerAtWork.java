package io.gleaner.coordinator.watch.statistics;

import io.gleaner.coordinator.watch.statistics.Durations.Spread;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.WorkerInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A worker and its running items, with the longest-running first. It is {@code silent} if it has
 * sent no heartbeat for a whole lease.
 */
public record WorkerAtWork(
    String id, String host, long pid, String state, boolean silent, List<Running> items) {
  /**
   * A running item, or a running {@link Chunk} of {@code count} short items.
   *
   * @param index the index of the item, or of the chunk's first item
   * @param name the item's name; empty for a chunk, and until the worker has reported it
   * @param backup whether this is a second attempt beside one that still runs
   * @param times the running time as a multiple of the median duration, or 0 if there is none
   * @param slow whether the item has run unusually long for this Job
   * @param lastLine the last line that the attempt has printed, or an empty string
   */
  public record Running(
      long index,
      String name,
      int count,
      int attempt,
      boolean backup,
      long millis,
      double times,
      boolean slow,
      String lastLine) {
    /** The number of ended items needed before any item is called slow. */
    private static final int ENOUGH = 5;

    private static final int LONG = 3;
    private static final long NOTICEABLE_MILLIS = 1_000;

    private static Running of(
        LeasedItem held, WorkerInfo worker, JobSnapshot job, Spread durations) {
      boolean chunk = Chunk.is(held.index());
      long millis = Math.max(0, job.now() - held.grantedAt());
      double times = chunk || durations.median() == 0 ? 0 : (double) millis / durations.median();
      return new Running(
          chunk ? Chunk.first(held.index(), job.spec().chunk()) : held.index(),
          worker.items().getOrDefault(held.index(), ""),
          chunk ? job.spec().chunk() : 1,
          held.attempt(),
          held.backup(),
          millis,
          times,
          durations.count() >= ENOUGH
              && times >= LONG
              && millis > Math.max(durations.p95(), NOTICEABLE_MILLIS),
          "");
    }

    /** Returns this item with what its log says about it. */
    public Running with(String loggedName, String line) {
      String known = loggedName.isEmpty() ? name : loggedName;
      return new Running(index, known, count, attempt, backup, millis, times, slow, line);
    }
  }

  static List<WorkerAtWork> all(JobSnapshot job, List<LeasedItem> leasedItems, Spread durations) {
    Map<String, List<LeasedItem>> byWorker =
        leasedItems.stream()
            .sorted(Comparator.comparingLong(LeasedItem::grantedAt))
            .collect(Collectors.groupingBy(LeasedItem::worker));
    return job.workers().stream()
        .map(worker -> {
          WorkerInfo info = worker.info();
          List<Running> items =
              byWorker.getOrDefault(info.id(), List.of()).stream()
                  // A worker may hold more items than it has slots. The rest are still waiting.
                  .limit(Math.max(1, info.slots()))
                  .map(held -> Running.of(held, info, job, durations))
                  .toList();
          return new WorkerAtWork(
              info.id(), info.host(), info.pid(), info.state(), job.isSilent(worker), items);
        })
        .toList();
  }
}
