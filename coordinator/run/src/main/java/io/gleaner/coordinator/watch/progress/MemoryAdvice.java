package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.results.store.ResultLog;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.coordinator.watch.statistics.UsageHistory;
import io.gleaner.coordinator.watch.statistics.UsageHistory.Item;
import io.gleaner.coordinator.watch.statistics.UsageHistory.Usage;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.resources.MemorySize;
import java.util.Optional;

/** Says, at the end of a run with --item-memory, how much would have been enough. */
public final class MemoryAdvice {
  private MemoryAdvice() {}

  /**
   * Returns the advice for the Job's results, including those of earlier runs. There is none if no
   * item's memory was measured.
   *
   * @param given the value of --item-memory in bytes, or 0 if it was not given
   */
  public static Optional<String> of(ResultLog log, long given) {
    if (given == 0) {
      return Optional.empty();
    }
    UsageHistory history = new UsageHistory();
    long first = log.earlier().count();
    long unused =
        log.read(log.earlier().bytes(), entry -> history.accept(entry.outcome().moved(-first)));
    return of(history.usage(), given);
  }

  static Optional<String> of(Usage usage, long given) {
    if (usage.failed() > 0) {
      return Optional.of(
          "%s ran out of memory in the last attempt. Raise --item-memory, or --max-attempts: each attempt gets twice as much, up to what a worker has."
              .formatted(Texts.count(usage.failed(), "item")));
    }
    if (usage.largest().isEmpty() || usage.largest().get(0).peakMemoryBytes() < 0) {
      return Optional.empty();
    }
    Item largest = usage.largest().get(0);
    long peak = largest.peakMemoryBytes();
    // Leave a tenth to spare, because memory varies from run to run.
    long enough = peak + peak / 10;
    boolean sufficed = peak <= given && usage.recovered() == 0;
    String retried =
        usage.recovered() == 0
            ? ""
            : Texts.count(usage.recovered(), "item")
                + " ran out of memory and succeeded with more; ";
    return Optional.of(
        "%s%s used the most memory, %s, so --item-memory %s would have been enough."
            .formatted(
                retried,
                new WorkItem(largest.index(), Bytes.utf8(largest.name())),
                MemorySize.text(peak),
                MemorySize.text(sufficed ? Math.min(enough, given) : enough)));
  }
}
