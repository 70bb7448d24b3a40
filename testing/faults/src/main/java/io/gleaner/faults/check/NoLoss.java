package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.LedgerEnd;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that every item has exactly one outcome in the ledger at the end.
 *
 * <p>Faults alone never use up an item's attempts, so the outcome must be "done". An item whose
 * handler always fails must be a dead letter instead, unless it was repaired and retried. An item
 * that a fault has cancelled may have either outcome.
 */
final class NoLoss implements Invariant {
  @Override
  public String name() {
    return "1 No loss";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    LedgerEnd ledger = evidence.ledger();
    if (ledger.total() != evidence.items()) {
      found.add(
          "the ledger was sealed with %d items, but %d were given"
              .formatted(ledger.total(), evidence.items()));
    }
    for (int index = 0; index < evidence.items(); index++) {
      boolean done = ledger.done().contains(index);
      boolean dead = ledger.dead().contains(index);
      boolean doomed = evidence.fates().dead().contains(index);
      if (!done && !dead) {
        found.add("item %d has no outcome in the ledger".formatted(index));
      } else if (done && !dead && doomed) {
        found.add("item %d is done, though its handler never succeeds".formatted(index));
      } else if (dead && (done || !(doomed || evidence.mayBeCancelled(index)))) {
        found.add(
            "item %d is %s".formatted(index, done ? "done and a dead letter" : "a dead letter"));
      }
    }
    return found;
  }
}
