package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * A restart of Redis stops no handler whose lease is still valid. A handler may be stopped from two
 * fifths of a lease after the restart, if Redis is not back by then. So only a handler that
 * disappears within a third of a lease is a violation, and only if nothing else may have caused it.
 */
final class RestartKeepsWork implements Invariant {
  @Override
  public String name() {
    return "A restart keeps work";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    // An attempt that loses against its backup, or is stopped by the failure of its Job, vanishes
    // without a fault.
    if (evidence.speculates() || !evidence.fates().doomed().isEmpty()) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    for (JournalEvent fault : evidence.of(EventKind.FAULT)) {
      if (!fault.detail().endsWith("restart_of_Redis") || isDisturbed(evidence, fault)) {
        continue;
      }
      for (JournalEvent last : lastSignsOfLife(evidence)) {
        if (last.kind() != EventKind.END
            && last.line() > fault.line()
            && last.millis() < fault.millis() + evidence.leaseMillis() / 3
            && !evidence.mayBeCancelled(last.index())) {
          found.add(
              "attempt %d of item %d was stopped %d ms after Redis began to restart"
                  .formatted(last.attempt(), last.index(), last.millis() - fault.millis()));
        }
      }
    }
    return found;
  }

  /** Returns each attempt's END event or, if it has none, the last line that it wrote. */
  private static List<JournalEvent> lastSignsOfLife(Evidence evidence) {
    return Attempt.all(evidence).stream()
        .map(attempt -> attempt.last(EventKind.END).orElseGet(attempt::last))
        .toList();
  }

  /**
   * Returns true if something else happened to a worker from two thirds of a lease before the
   * restart, which could have left a lease short, to half a lease after it.
   */
  private static boolean isDisturbed(Evidence evidence, JournalEvent restart) {
    long lease = evidence.leaseMillis();
    return evidence.events().stream()
        .filter(event -> event.millis() >= restart.millis() - 2 * lease / 3)
        .filter(event -> event.millis() <= restart.millis() + lease / 2)
        .anyMatch(event ->
            switch (event.kind()) {
              case FAULT, HEALED -> event.index() != restart.index();
              case SUICIDE, KILLED, ASKED, FROZEN, THAWED, GONE, EXIT, SCALE, OVER -> true;
              case START, TICK, LEFT, PAUSED, SAVED, END, QUIT, BEGAN, CANCEL, CANCELLED -> false;
            });
  }
}
