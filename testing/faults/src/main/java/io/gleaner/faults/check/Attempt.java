package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One start of a handler.
 *
 * @param events the lines that the handler wrote, beginning with its START
 */
record Attempt(List<JournalEvent> events) {
  /** Returns all attempts of a run, in the order of their tokens. */
  static List<Attempt> all(Evidence evidence) {
    Map<List<Long>, List<JournalEvent>> lines = new HashMap<>();
    for (JournalEvent event : evidence.events()) {
      List<Long> key = List.of((long) event.index(), event.token());
      if (event.kind() == EventKind.START || lines.containsKey(key)) {
        lines.computeIfAbsent(key, _ -> new ArrayList<>()).add(event);
      }
    }
    return lines.values().stream()
        .map(Attempt::new)
        .sorted(Comparator.comparingLong(attempt -> attempt.start().token()))
        .toList();
  }

  JournalEvent start() {
    return events.get(0);
  }

  JournalEvent last() {
    return events.getLast();
  }

  /** Returns the handler's last line of this kind. */
  Optional<JournalEvent> last(EventKind kind) {
    return events.stream().filter(event -> event.kind() == kind).reduce((first, second) -> second);
  }

  /** Returns the starts of the same item under newer tokens, in the order of the journal. */
  List<JournalEvent> successors(List<JournalEvent> starts) {
    return starts.stream()
        .filter(other -> other.index() == start().index() && other.token() > start().token())
        .toList();
  }

  /**
   * Returns true if the item timeout was due at this event, allowing for a slow start of the
   * handler.
   */
  boolean isOverdueAt(JournalEvent event, Evidence evidence) {
    long lease = evidence.leaseMillis();
    return evidence.workload() == Workload.CHECKPOINTED
        && event.millis() - start().millis() >= Workload.TIMEOUT_LEASES * lease - lease / 3;
  }

  String describe() {
    return "attempt %d of item %d on %s"
        .formatted(start().attempt(), start().index(), start().worker());
  }
}
