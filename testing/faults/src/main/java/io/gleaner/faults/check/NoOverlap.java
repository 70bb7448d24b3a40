package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that no attempt starts or continues once a newer attempt of its item has started. If the
 * Job starts backup attempts, the two newest may run at once. The only excuse is a freeze that the
 * guard could not deal with.
 */
final class NoOverlap implements Invariant {

  @Override
  public String name() {
    return "No two attempts overlap";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    Freezes freezes = new Freezes(evidence);
    List<JournalEvent> starts = evidence.of(EventKind.START);
    int backups = evidence.speculates() ? 1 : 0;
    for (Attempt attempt : Attempt.all(evidence)) {
      List<JournalEvent> successors = attempt.successors(starts);
      if (successors.size() <= backups) {
        continue;
      }
      JournalEvent newer = successors.get(backups);
      for (JournalEvent event : attempt.events()) {
        if (event.line() > newer.line() && !freezes.excuse(attempt, event)) {
          found.add(
              "%s was superseded by attempt %d, and went on: %s"
                  .formatted(attempt.describe(), newer.attempt(), event.text()));
        }
      }
    }
    return found;
  }
}
