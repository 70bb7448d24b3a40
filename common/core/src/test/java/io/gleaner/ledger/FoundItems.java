package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.FINDERS_ARE_REMEMBERED;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.util.List;

/**
 * Keeps the items that handlers have found. They join the Job in the same step that commits their
 * finder, so the Job cannot end without them. The ledger stores their bodies, because they are not
 * in the input.
 */
final class FoundItems {
  /**
   * The reason with which a Job fails if found items take it beyond {@link LedgerSpec#MAX_ITEMS}.
   */
  static final String TOO_MANY_ITEMS = "TooManyItems";

  /**
   * Limits the bytes of found items in one reply. The items of the last finder may exceed the
   * limit.
   */
  private static final long MOST_TOLD = 8 << 20;

  private FoundItems() {}

  /** Appends found items to the Job, and returns the first new index. */
  static long register(LedgerDraft draft, long finder, List<Bytes> bodies) {
    long first = draft.state.total;
    for (WorkItem item : WorkItem.from(first, bodies)) {
      draft.state.found = draft.state.found.plus(item.index(), new FoundItem(finder, item.body()));
      new Schedule(draft).addFound(item.index());
    }
    draft.state.total += bodies.size();
    return first;
  }

  /** Returns true if an item in this range has found items that are not done. */
  static boolean isFinderIn(LedgerDraft draft, long from, long to) {
    return draft.state.found.values().stream()
        .anyMatch(item -> item.finder() >= from && item.finder() < to);
  }

  /** Answers the claim of a finished item. The answer lists any unfinished items that it found. */
  static ClaimOutcome claim(LedgerDraft draft, long index) {
    if (draft.told >= MOST_TOLD && isFinderIn(draft, index, index + 1)) {
      return new ClaimOutcome.NotYet(0);
    }
    List<WorkItem> items =
        draft.state.found.entrySet().stream()
            .filter(entry -> entry.getValue().finder() == index)
            .filter(entry -> !draft.terminal(entry.getKey()))
            .map(entry -> new WorkItem(entry.getKey(), entry.getValue().body()))
            .toList();
    int prefix = Long.toString(index).length() + 1;
    draft.told += items.stream().mapToLong(item -> prefix + item.body().size()).sum();
    return items.isEmpty() || !draft.has(FINDERS_ARE_REMEMBERED)
        ? new ClaimOutcome.Terminal()
        : new ClaimOutcome.Finder(items);
  }
}
