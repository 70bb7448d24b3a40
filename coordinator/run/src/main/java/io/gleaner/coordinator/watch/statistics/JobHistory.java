package io.gleaner.coordinator.watch.statistics;

import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.watch.statistics.Durations.Spread;
import io.gleaner.coordinator.watch.statistics.Timeline.Lane;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.ItemResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Accumulates statistics from a Job's results, in bounded memory. Pass it each result once, in the
 * order of collection. It is thread-safe.
 *
 * <p>Results that were kept from earlier versions of the list may be days old. They are listed
 * apart, and left out of everything that has a time axis.
 */
public final class JobHistory implements Consumer<ItemResult> {
  private static final int MAX_KEPT_ITEMS = 500;
  private static final int MAX_NAME_LENGTH = 80;

  private final ItemNames names;
  private final KeptItems earlier;
  private final List<KeptItem> kept = new ArrayList<>();
  private final Durations durations = new Durations();
  private final EndTimes ends = new EndTimes();
  private final Timeline timeline;
  private final UsageHistory usage;

  /** Creates a history without results. */
  public JobHistory(ItemNames names, KeptItems earlier) {
    this.names = names;
    this.earlier = earlier;
    timeline = new Timeline(names);
    usage = new UsageHistory(names);
  }

  @Override
  public synchronized void accept(ItemResult outcome) {
    // An item that was lost with its worker, or was cancelled, says nothing about run times.
    if (outcome.done()
        || (outcome.durationMillis() > 0 && !outcome.error().equals(DeadLetter.CANCELLED))) {
      durations.add(outcome.durationMillis());
    }
    long endedAt = outcome.startedAt() + outcome.durationMillis();
    if (!earlier.contains(outcome.index())) {
      ends.add(endedAt, outcome.done());
      timeline.add(outcome);
    } else if (kept.size() < MAX_KEPT_ITEMS) {
      String name = names.name(outcome.item(), MAX_NAME_LENGTH);
      kept.add(new KeptItem(outcome.index(), name, endedAt, outcome.durationMillis()));
    }
    usage.accept(outcome);
  }

  KeptItems earlier() {
    return earlier;
  }

  synchronized List<KeptItem> kept() {
    return List.copyOf(kept);
  }

  synchronized UsageHistory.Usage usage() {
    return usage.usage();
  }

  synchronized Spread spread() {
    return durations.spread();
  }

  synchronized Course course() {
    return ends.course();
  }

  synchronized List<Lane> lanes(List<WorkerAtWork> atWork, long now) {
    return timeline.lanes(atWork, now);
  }

  /** An item whose result was kept. Its index is negative if the ledger does not have it. */
  public record KeptItem(long index, String name, long endedAt, long durationMillis) {}

  /**
   * The numbers of items that were done and that failed in consecutive intervals of time.
   *
   * @param from the start of the first interval, in milliseconds since the epoch
   * @param width the length of each interval, in milliseconds
   */
  public record Course(long from, long width, List<Integer> done, List<Integer> failed) {}

  /**
   * Counts ended items in equal intervals of time, whose length doubles whenever there are too
   * many.
   */
  static final class EndTimes {
    private static final int MAX_COUNT = 300;

    private long width = 100;

    /** The counts of done and of failed items, by the interval's number since the epoch. */
    private TreeMap<Long, int[]> ended = new TreeMap<>();

    void add(long endedAt, boolean well) {
      ended.computeIfAbsent(endedAt / width, first -> new int[2])[well ? 0 : 1]++;
      while (ended.lastKey() - ended.firstKey() >= MAX_COUNT) {
        TreeMap<Long, int[]> wider = new TreeMap<>();
        ended.forEach((at, some) ->
            wider.merge(at / 2, some, (a, b) -> new int[] {a[0] + b[0], a[1] + b[1]}));
        ended = wider;
        width *= 2;
      }
    }

    Course course() {
      long from = ended.isEmpty() ? 0 : ended.firstKey() * width;
      return new Course(from, width, counts(0), counts(1));
    }

    private List<Integer> counts(int which) {
      return ended.isEmpty()
          ? List.of()
          : LongStream.rangeClosed(ended.firstKey(), ended.lastKey())
              .mapToObj(at -> ended.getOrDefault(at, new int[2])[which])
              .toList();
    }
  }
}
