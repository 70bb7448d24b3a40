package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that no process exits with a verdict too early. Every committed attempt must have ended
 * before the first exit with 0 or 3 of its generation, and after an exit with 0 the ledger must be
 * complete.
 */
final class SoundEnd implements Invariant {
  @Override
  public String name() {
    return "3 Sound end";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    evidence
        .firstSuccess()
        .filter(success -> !evidence.ledger().complete())
        .ifPresent(success ->
            found.add(
                "%s exited 0, but the ledger's phase is '%s'"
                    .formatted(success.worker(), evidence.ledger().phase())));
    for (Evidence.Verdict verdict : evidence.firstVerdicts()) {
      check(evidence, verdict, found);
    }
    return found;
  }

  private static void check(Evidence evidence, Evidence.Verdict verdict, List<String> found) {
    JournalEvent exit = verdict.exit();
    for (JournalEvent end : evidence.of(EventKind.END)) {
      boolean late = end.line() > exit.line() && end.line() < verdict.until();
      if (late && evidence.results().stream().anyMatch(result -> won(result, end))) {
        found.add(
            "%s exited %s before item %d was done"
                .formatted(exit.worker(), exit.detail(), end.index()));
      }
    }
  }

  private static boolean won(Result result, JournalEvent end) {
    return result.index() == end.index() && result.token() == end.token();
  }
}
