package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Once {@code gleaner cancel} has confirmed that an item is cancelled, the item is never granted
 * again, whatever fails afterwards.
 */
final class CancelledStaysCancelled implements Invariant {
  @Override
  public String name() {
    return "A cancelled item stays cancelled";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    for (JournalEvent cancelled : evidence.of(EventKind.CANCELLED)) {
      for (JournalEvent start : evidence.of(EventKind.START)) {
        if (start.index() == cancelled.index()
            && start.token() > Long.parseLong(cancelled.detail())) {
          found.add(
              "item %d was granted after it had been cancelled: %s"
                  .formatted(start.index(), start.text()));
        }
      }
    }
    return found;
  }
}
