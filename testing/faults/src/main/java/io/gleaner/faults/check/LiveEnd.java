package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.List;

/**
 * Checks that the Job reaches the expected verdict and all its workers exit, within a time limit
 * after the last fault has healed.
 */
final class LiveEnd implements Invariant {
  /** The detail of the OVER event if the run ended before the harness gave up. */
  static final String IN_TIME = "ended";

  @Override
  public String name() {
    return "5 Live end";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<JournalEvent> over = evidence.of(EventKind.OVER);
    if (over.isEmpty() || !over.get(0).detail().equals(IN_TIME)) {
      return List.of(
          "the Job or one of its processes had not ended after the last fault was over,"
              + " and no result had come for %d s".formatted(evidence.boundMillis() / 1000));
    }
    return evidence.decided()
        ? List.of()
        : List.of(
            "all ended, but the ledger's phase is '%s', not %s"
                .formatted(evidence.ledger().phase(), evidence.fates().phase()));
  }
}
