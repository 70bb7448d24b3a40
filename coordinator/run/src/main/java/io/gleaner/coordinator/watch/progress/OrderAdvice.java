package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ItemResult;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Says, at the end of a run, that it would have been shorter with its longest items first. It takes
 * the run's results in bounded memory, and is thread-safe.
 */
public final class OrderAdvice implements Consumer<ItemResult> {
  private static final long SHORTEST_RUN_MILLIS = 30_000;

  /** Shorter items only add to the sum of work, which keeps their results cheap. */
  private static final long SHORTEST_ITEM_MILLIS = 1_000;

  private static final int MAX_REMEMBERED = 4_096;

  // These are fractions of the run's time, and of its slots before the last items.
  private static final double MIN_WAIT = 0.25;
  private static final double MIN_SAVING = 0.15;
  private static final double MIN_UTILIZATION = 0.5;

  private long since;
  private final PriorityQueue<Long> latestEnds = new PriorityQueue<>();
  private final PriorityQueue<Long> longest = new PriorityQueue<>();
  private long firstStart = Long.MAX_VALUE;
  private long lastStart;
  private long lastEnd;
  private long work;
  private int slots;

  /** Ignores the work of earlier runs, which precedes this time on the ledger's clock. */
  public synchronized void beginAt(long millis) {
    since = millis;
  }

  /** Records how many items are running now. */
  public synchronized void running(long items) {
    slots = Math.max(slots, Math.toIntExact(items));
  }

  @Override
  public synchronized void accept(ItemResult result) {
    // An item occupies the run from its first attempt on, whatever the order.
    long start = result.startedAt();
    for (FailedAttempt earlier : result.earlier()) {
      start = Math.min(start, earlier.endedAtMillis() - earlier.durationMillis());
    }
    start = Math.max(start, since);
    long end = result.startedAt() + result.durationMillis();
    if (end < since) {
      return;
    }
    firstStart = Math.min(firstStart, start);
    lastStart = Math.max(lastStart, start);
    lastEnd = Math.max(lastEnd, end);
    work += end - start;
    if (result.durationMillis() >= SHORTEST_ITEM_MILLIS) {
      keepLargest(latestEnds, end);
      keepLargest(longest, end - start);
    }
  }

  private static void keepLargest(PriorityQueue<Long> values, long value) {
    values.add(value);
    if (values.size() > MAX_REMEMBERED) {
      values.remove();
    }
  }

  /**
   * Returns the advice, if the run waited long for a few items that it could have started sooner.
   */
  public synchronized Optional<String> sentence() {
    long span = lastEnd - firstStart;
    if (slots < 2 || span < SHORTEST_RUN_MILLIS || !latestEnds.contains(lastEnd)) {
      return Optional.empty();
    }
    // The wait begins when all items have started and at most half of the slots are busy.
    long waitFrom =
        Math.max(lastStart, descending(latestEnds).skip(slots / 2).findFirst().orElse(0L));
    long[] last =
        latestEnds.stream().mapToLong(end -> end - waitFrom).filter(millis -> millis > 0).toArray();
    long lastWork = LongStream.of(last).sum();
    long before = waitFrom - firstStart;
    long wait = span - before;
    long sorted = Math.max(longestFirstMillis(), before + lastWork / slots);
    // Slots that were idle earlier, as behind a slow pipe, were held back by something else.
    boolean wasBusy = work - lastWork >= MIN_UTILIZATION * before * slots;
    if (!wasBusy || wait < MIN_WAIT * span || span - sorted < MIN_SAVING * span) {
      return Optional.empty();
    }
    return Optional.of(
        "the run spent %s waiting for its last %s. Starting long items first, with --longest-first or --largest-first, could save %s."
            .formatted(
                Texts.duration(wait),
                last.length == 1 ? "item" : Texts.count(last.length, "item"),
                Texts.about(span - sorted)));
  }

  /** Returns how long the longest items take if each goes to the slot that is free first. */
  private long longestFirstMillis() {
    PriorityQueue<Long> freeAt = new PriorityQueue<>(Collections.nCopies(slots, 0L));
    descending(longest).forEachOrdered(millis -> freeAt.add(freeAt.remove() + millis));
    return Collections.max(freeAt);
  }

  private static Stream<Long> descending(PriorityQueue<Long> values) {
    return values.stream().sorted(Comparator.reverseOrder());
  }
}
