package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.watch.statistics.UsageHistory;
import io.gleaner.coordinator.watch.statistics.UsageHistory.Item;
import io.gleaner.coordinator.watch.statistics.UsageHistory.Usage;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.item.ItemNames;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.resources.MemorySize;
import java.util.Optional;

/** Says, at the end of a run with --item-memory, how much would have been enough. */
public final class MemoryAdvice {
  private MemoryAdvice() {}

  /**
   * Returns the advice for the Job's results, including those of earlier runs. There is none if no
   * item's memory was measured, or if the item that needs the most may be one that was not.
   */
  public static Optional<String> of(ResultLog log, ItemResources resources, ItemNames names) {
    long given = resources.memoryBytes();
    if (given == 0 && !resources.varies(Resource.MEMORY)) {
      return Optional.empty();
    }
    UsageHistory history = new UsageHistory(names);
    log.read(
        log.earlier().bytes(), entry -> history.accept(log.numbering().toLedger(entry.outcome())));
    return of(history, given);
  }

  /**
   * Returns the advice for items that were given this many bytes, or each its own amount if that is
   * 0.
   */
  static Optional<String> of(UsageHistory history, long given) {
    Usage usage = history.usage();
    if (usage.failed() > 0) {
      return Optional.of(
          "%s ran out of memory in the last attempt. Raise %s, or --max-attempts: each attempt gets twice as much, up to what a worker has."
              .formatted(
                  Texts.count(usage.failed(), "item"),
                  given == 0 ? "the memory that is stated for each" : "--item-memory"));
    }
    if (history.lacksItem()
        || usage.largest().isEmpty()
        || usage.largest().get(0).peakMemoryBytes() < 0) {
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
    String finding =
        "%s%s used the most memory, %s"
            .formatted(
                retried,
                ItemNames.withNumber(largest.index(), largest.name()),
                MemorySize.text(peak));
    return Optional.of(
        given == 0
            ? finding + "."
            : "%s, so --item-memory %s would have been enough."
                .formatted(finding, MemorySize.text(sufficed ? Math.min(enough, given) : enough)));
  }
}
