package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that no handler runs or starts after a worker has exited with the Job's verdict (0 or 3),
 * until the Job is reopened. Frozen workers are excused. Once every worker has exited, no handler's
 * process may be left.
 */
final class QuietEnd implements Invariant {
  @Override
  public String name() {
    return "4 Quiet end";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    Freezes freezes = new Freezes(evidence);
    for (Evidence.Verdict verdict : evidence.firstVerdicts()) {
      JournalEvent exit = verdict.exit();
      for (JournalEvent event : evidence.events()) {
        if (event.line() > exit.line()
            && event.line() < verdict.until()
            && event.byHandler()
            && !freezes.excuse(event.worker(), event)) {
          found.add(
              "after the exit %s of %s, a handler of %s went on: %s"
                  .formatted(exit.detail(), exit.worker(), event.worker(), event.text()));
        }
      }
    }
    evidence.left().forEach(process -> found.add("left after the end: " + process));
    return found;
  }
}
