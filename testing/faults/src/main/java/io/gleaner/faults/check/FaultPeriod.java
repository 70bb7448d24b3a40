package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.List;

/** The time from the injection of a fault until it was healed. */
record FaultPeriod(JournalEvent injected, JournalEvent healed) {
  static List<FaultPeriod> all(Evidence evidence) {
    List<JournalEvent> healings = evidence.of(EventKind.HEALED);
    return evidence.of(EventKind.FAULT).stream()
        .flatMap(fault ->
            healings.stream()
                .filter(healed -> healed.index() == fault.index())
                .map(healed -> new FaultPeriod(fault, healed)))
        .toList();
  }

  long millis() {
    return healed.millis() - injected.millis();
  }

  /** Returns true if the fault was active at any time between the two events. */
  boolean overlaps(JournalEvent from, JournalEvent until) {
    return injected.line() < until.line() && healed.line() > from.line();
  }
}
