package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.Result;
import java.util.ArrayList;
import java.util.List;

/** Checks that no result comes from a handler that answered SIGTERM by exiting with 0. */
final class FinishedWorkOnly implements Invariant {
  @Override
  public String name() {
    return "10 Finished work only";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    for (JournalEvent quit : evidence.of(EventKind.QUIT)) {
      for (Result result : evidence.results()) {
        if (result.done() && result.index() == quit.index() && result.token() == quit.token()) {
          found.add(
              "item %d has the partial result of attempt %d, which was stopped"
                  .formatted(quit.index(), quit.attempt()));
        }
      }
    }
    return found;
  }
}
