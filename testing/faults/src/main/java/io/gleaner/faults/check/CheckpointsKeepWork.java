package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that an item continues from its last checkpoint, and that a timeout costs no attempt if
 * the handler has saved one. The cost is judged only if no fault can have lost the report of the
 * timeout.
 */
final class CheckpointsKeepWork implements Invariant {

  @Override
  public String name() {
    return "A checkpoint keeps work";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    List<FaultPeriod> faults = FaultPeriod.all(evidence);
    List<JournalEvent> starts = evidence.of(EventKind.START);
    for (Attempt attempt : Attempt.all(evidence)) {
      int saved = attempt.last(EventKind.SAVED).map(CheckpointsKeepWork::steps).orElse(0);
      List<JournalEvent> successors = attempt.successors(starts);
      if (saved == 0 || successors.isEmpty()) {
        continue;
      }
      JournalEvent next = successors.get(0);
      if (steps(next) < saved) {
        found.add(
            "%s saved step %d, but the next began at step %d"
                .formatted(attempt.describe(), saved, steps(next)));
      }
      if (next.attempt() > attempt.start().attempt()
          && attempt.isOverdueAt(attempt.last(), evidence)
          && faults.stream().noneMatch(fault -> fault.overlaps(attempt.last(), next))) {
        found.add(
            "%s saved a checkpoint, but its timeout was counted".formatted(attempt.describe()));
      }
    }
    return found;
  }

  private static int steps(JournalEvent event) {
    return Integer.parseInt(event.detail());
  }
}
