package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Evidence;
import java.util.List;

/**
 * Checks how soon a lost worker's item runs elsewhere: within a second if the launcher saw the
 * worker die, and otherwise within a lease plus a heartbeat. A takeover is judged only if no other
 * fault interfered and another worker was idle, because otherwise the item just waits in the queue.
 */
final class TakenOverInTime implements Invariant {
  /** A late takeover is a violation only if another worker was idle for longer than this. */
  private static final long IDLE_MILLIS = 1_000;

  @Override
  public String name() {
    return "Taken over in time";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    return Takeovers.of(evidence).stream()
        .filter(Takeover::alone)
        .filter(takeover -> late(takeover, evidence.leaseMillis()))
        .map(takeover ->
            "item %d of a worker that was gone (%s) ran elsewhere only after %d ms"
                .formatted(takeover.index(), takeover.way(), takeover.millis()))
        .toList();
  }

  private static boolean late(Takeover takeover, long leaseMillis) {
    long bound = takeover.way().boundMillis(leaseMillis);
    return takeover.millis() > bound && takeover.idleMillis() > IDLE_MILLIS;
  }
}
