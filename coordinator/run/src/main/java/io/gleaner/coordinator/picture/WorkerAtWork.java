package io.gleaner.coordinator.picture;

import io.gleaner.coordinator.picture.Durations.Spread;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading.ItemInHand;
import io.gleaner.ledger.WorkerInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A worker and what it does, the longest first, as the page reads it. One is {@code silent} that
 * was not heard of for so long that its leases have ended.
 */
public record WorkerAtWork(
    String id, String host, long pid, String state, boolean silent, List<Running> items) {
  /**
   * An item that runs, or a {@link Chunk} of so many short ones, for so many milliseconds.
   *
   * @param index of the item, or of the first one
   * @param name how it begins; empty where its worker has not said so yet, or runs short ones
   * @param backup whether it is a second attempt, beside one that still runs
   * @param times how many times the median of all items that is; 0 where there is none
   * @param slow whether it has run for long, as items of this Job go
   */
  public record Running(
      long index,
      String name,
      int count,
      int attempt,
      boolean backup,
      long millis,
      double times,
      boolean slow) {
    /** With fewer items there is no telling what is usual. */
    private static final int ENOUGH = 5;

    private static final int LONG = 3;
    private static final long NOTICEABLE_MILLIS = 1_000;

    private static Running of(
        ItemInHand held, WorkerInfo worker, JobSummary job, Spread durations) {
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
              && millis > Math.max(durations.p95(), NOTICEABLE_MILLIS));
    }
  }

  static List<WorkerAtWork> all(JobSummary job, List<ItemInHand> inHand, Spread durations) {
    Map<String, List<ItemInHand>> byWorker =
        inHand.stream()
            .sorted(Comparator.comparingLong(ItemInHand::grantedAt))
            .collect(Collectors.groupingBy(ItemInHand::worker));
    return job.workers().stream()
        .map(
            worker -> {
              WorkerInfo info = worker.info();
              List<Running> items =
                  byWorker.getOrDefault(info.id(), List.of()).stream()
                      // Of what was taken ahead, the others still wait.
                      .limit(Math.max(1, info.slots()))
                      .map(held -> Running.of(held, info, job, durations))
                      .toList();
              return new WorkerAtWork(
                  info.id(), info.host(), info.pid(), info.state(), !job.isLive(worker), items);
            })
        .toList();
  }
}
