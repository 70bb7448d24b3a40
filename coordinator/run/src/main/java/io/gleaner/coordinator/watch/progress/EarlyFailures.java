package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.watch.statistics.FailureCause;
import io.gleaner.coordinator.watch.statistics.FailureGroups;
import io.gleaner.failure.FrontEnd;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Says at once if the first items of a run all fail alike, because the rest will probably fail too.
 */
public final class EarlyFailures implements Consumer<ItemResult> {

  private static final int ITEMS = 20;

  private final LedgerSpec job;
  private final Consumer<String> say;
  private final LongFunction<String> errorTail;
  private final List<FailureCause> causes = new ArrayList<>();
  private final String limit;
  private int left = ITEMS;

  /** Creates the watch. {@code errorTail} returns the end of an item's standard error, by index. */
  public EarlyFailures(
      LedgerSpec job, FrontEnd frontEnd, Consumer<String> say, LongFunction<String> errorTail) {
    this.limit =
        frontEnd == FrontEnd.PYTHON ? "args=[\"--max-failed-items=10\"]" : "--max-failed-items 10";
    this.job = job;
    this.say = say;
    this.errorTail = errorTail;
  }

  @Override
  public void accept(ItemResult outcome) {
    if (left == 0 || outcome.done() || outcome.error().equals(DeadLetter.CANCELLED)) {
      left = 0;
      return;
    }
    String tail = errorTail.apply(outcome.index());
    FailureCause cause = FailureCause.of(outcome.error(), tail, outcome.item());
    causes.add(cause);
    if (--left == 0 && FailureGroups.of(causes, it -> it).size() == 1) {
      say.accept(
          "the first %s items have all failed alike (%s). The Job goes on. With %s, it would have stopped by now."
              .formatted(ITEMS, cause.text(), limit));
      ExitHint.of(outcome.error(), tail).flatMap(hint -> hint.textFor(job)).ifPresent(say);
    }
  }
}
