package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.watch.statistics.FailureCause;
import io.gleaner.coordinator.watch.statistics.FailureGroups;
import io.gleaner.coordinator.watch.statistics.FailureGroups.Group;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerSpec;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Reports the first few items that fail permanently, and counts all of them by cause. */
public final class FailureTally implements Consumer<ItemResult> {
  private static final int NAMED = 10;
  private static final int MAX_CAUSES = 1_000;
  private static final int LONGEST_CAUSE = 80;
  private static final int CAUSES_SHOWN = 4;
  private static final int MAX_LETTERS_READ = 10_000;

  private final Consumer<String> say;
  private final LongFunction<String> errorTail;
  private final ItemNames names;
  private final Map<String, Long> causes = new LinkedHashMap<>();
  private final BitSet indexes = new BitSet();
  private final Set<ExitHint> hints = EnumSet.noneOf(ExitHint.class);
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
    indexes.set(Math.toIntExact(outcome.index()));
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

  /** Replaces the errors with their causes. Call it once, before {@link #summary}. */
  public void readDetails(JobSession session) {
    if (count > 0) {
      refine(
          session.read(ledger -> ledger.deadLetters(0, MAX_LETTERS_READ)).stream()
              .filter(it -> indexes.get(Math.toIntExact(it.index())))
              .map(it -> it.letter())
              .toList());
    }
  }

  private void refine(List<DeadLetter> letters) {
    letters.forEach(it -> ExitHint.of(it.error(), it.errorTail()).ifPresent(hints::add));
    List<Group<DeadLetter>> groups = FailureGroups.of(letters, FailureCause::of);
    // Lines that all differ say less than their common error.
    if (groups.size() <= Math.max(CAUSES_SHOWN, letters.size() / 2)
        && groups.stream().noneMatch(it -> it.isRest() && it.members().size() > count / 2)) {
      for (DeadLetter letter : letters) {
        causes.computeIfPresent(
            OneLine.of(letter.error(), LONGEST_CAUSE), (_, items) -> items > 1 ? items - 1 : null);
      }
      for (Group<DeadLetter> group : groups) {
        if (!group.isRest()) {
          causes.merge(group.heading(), (long) group.members().size(), Long::sum);
        }
      }
    }
  }

  /** Explains the exit codes of the failures that may be none. */
  public List<String> advice(LedgerSpec job) {
    return hints.stream().flatMap(hint -> hint.textFor(job).stream()).toList();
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
