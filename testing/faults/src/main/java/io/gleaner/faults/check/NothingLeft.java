package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that no process of an earlier attempt is left when an item's next attempt starts. A frozen
 * worker is excused until a second after it is thawed. A run's local worker may keep paused
 * processes, and {@link NoOverlap} checks that they never continue. If the Job starts backup
 * attempts, the newest attempt may stay.
 */
final class NothingLeft implements Invariant {

  @Override
  public String name() {
    return "Nothing is left of a superseded attempt";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    List<String> found = new ArrayList<>();
    Freezes freezes = new Freezes(evidence);
    Map<Integer, Long> newest = new HashMap<>();
    Map<Long, String> owners = new HashMap<>();
    for (JournalEvent event : evidence.events()) {
      if (event.kind() == EventKind.START) {
        owners.put(event.token(), event.worker());
        newest.merge(event.index(), event.token(), Math::max);
      } else if (event.kind() == EventKind.LEFT || event.kind() == EventKind.PAUSED) {
        long left = Long.parseLong(event.detail());
        String owner = owners.getOrDefault(left, "-");
        boolean getsBackup =
            evidence.speculates() && left >= newest.getOrDefault(event.index(), Long.MAX_VALUE);
        boolean pausedLocally = event.kind() == EventKind.PAUSED && evidence.isLocal(owner);
        if (!getsBackup && !pausedLocally && !freezes.excuse(owner, event)) {
          found.add(
              "a process of %s was left when attempt %d of item %d started on %s"
                  .formatted(owner, event.attempt(), event.index(), event.worker()));
        }
      }
    }
    return found;
  }
}
