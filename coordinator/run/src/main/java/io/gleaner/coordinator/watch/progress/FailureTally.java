package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.ItemResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Reports the first few items that fail permanently, and counts all of them by cause. */
public final class FailureTally implements Consumer<ItemResult> {
  private static final int NAMED = 10;
  private static final int MAX_CAUSES = 1_000;
  private static final int LONGEST_CAUSE = 80;
  private static final int CAUSES_SHOWN = 4;

  private final Consumer<String> say;
  private final LongFunction<String> errorTail;
  private final ItemNames names;
  private final Map<String, Long> causes = new LinkedHashMap<>();
  private long count;

  /**
   * Creates an empty tally. {@code errorTail} returns the end of an item's standard error, by
   * index.
   */
  public FailureTally(ItemNames names, Consumer<String> say, LongFunction<String> errorTail) {
    this.names = names;
    this.say = say;
    this.errorTail = errorTail;
  }

  @Override
  public void accept(ItemResult outcome) {
    if (outcome.done()) {
      return;
    }
    count++;
    String error = outcome.error();
    if (count <= NAMED && error.equals(DeadLetter.CANCELLED)) {
      say.accept(names.describe(outcome.index(), outcome.item()) + " was cancelled.");
    } else if (count <= NAMED) {
      say.accept(
          "%s has failed%s%s: %s"
              .formatted(
                  names.describe(outcome.index(), outcome.item()),
                  outcome.attempt() == 0 ? " without starting" : ", attempt " + outcome.attempt(),
                  Texts.onHosts(outcome.hosts()),
                  Texts.reason(error, errorTail.apply(outcome.index()))));
    } else if (count == NAMED + 1) {
      say.accept("more items have failed; further failures are only counted.");
    }
    String cause = OneLine.of(error, LONGEST_CAUSE);
    if (causes.size() < MAX_CAUSES || causes.containsKey(cause)) {
      causes.merge(cause, 1L, Long::sum);
    }
  }

  /**
   * Returns a sentence with the most frequent causes, or nothing if no item failed in this run.
   *
   * @param failed the number of failed items, including those of earlier runs
   */
  public Optional<String> summary(long failed) {
    List<Map.Entry<String, Long>> shown =
        causes.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(CAUSES_SHOWN)
            .toList();
    long others = count - shown.stream().mapToLong(Map.Entry::getValue).sum();
    String text =
        shown.stream()
            .map(cause -> Texts.number(cause.getValue()) + " × " + cause.getKey())
            .collect(Collectors.joining(", "));
    String rest =
        (others == 0 ? "" : ", " + Texts.number(others) + " × other")
            + (failed <= count ? "" : ", " + Texts.number(failed - count) + " in earlier runs");
    return count == 0 ? Optional.empty() : Optional.of("what failed: " + text + rest + ".");
  }
}
