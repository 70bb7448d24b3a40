package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;

/**
 * Finds the periods in which a worker was frozen or had just been thawed, and so could not stop its
 * handlers.
 */
final class Freezes {
  /** How long a thawed worker may take to stop its handlers. */
  static final long AFTER_THE_THAW_MILLIS = 1_000;

  private final Evidence evidence;

  Freezes(Evidence evidence) {
    this.evidence = evidence;
  }

  /** Returns true if the worker was frozen, or had just been thawed, at the time of the event. */
  boolean excuse(String worker, JournalEvent event) {
    boolean excused = false;
    for (JournalEvent other : evidence.events()) {
      if (other.line() > event.line() || !other.worker().equals(worker)) {
        continue;
      }
      if (other.kind() == EventKind.FROZEN) {
        excused = true;
      } else if (other.kind() == EventKind.THAWED) {
        excused = event.millis() <= other.millis() + AFTER_THE_THAW_MILLIS;
      }
    }
    return excused;
  }

  /**
   * Returns true if a freeze excuses this line of a handler. If only the worker was frozen, its
   * guard must stop the handlers that were running by then.
   */
  boolean excuse(Attempt attempt, JournalEvent event) {
    return excuse(event.worker(), event)
        && evidence.of(EventKind.FROZEN).stream()
            .filter(
                frozen -> frozen.worker().equals(event.worker()) && frozen.line() < event.line())
            .reduce((first, second) -> second)
            .filter(frozen ->
                frozen.detail().equals(JournalEvent.WORKER_ONLY)
                    && frozen.line() > attempt.start().line())
            .isEmpty();
  }
}
