package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Delivery;
import io.gleaner.faults.evidence.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that a coordinator exits with 0 only after it has delivered a result for every item that
 * has ended. The ledger at the end of the run tells which items those are, because a soak never
 * reopens a complete Job.
 *
 * <p>No fault removes the results file, so a coordinator also has no reason to exit with 1 for
 * missing results.
 */
final class WholeResults implements Invariant {
  @Override
  public String name() {
    return "8 Whole results";
  }

  @Override
  public List<String> violations(Evidence evidence) {
    Set<Integer> ended = new TreeSet<>(evidence.ledger().done());
    ended.addAll(evidence.ledger().dead());
    List<String> found = new ArrayList<>();
    for (Delivery delivery : evidence.deliveries()) {
      String coordinator = delivery.coordinator();
      if (delivery.exitCode() == 0) {
        ended.stream()
            .filter(index -> !delivery.items().contains(index))
            .map(index -> "%s exited 0 without a result of item %d".formatted(coordinator, index))
            .forEach(found::add);
      } else if (delivery.exitCode() == 1 && delivery.reportedMissing()) {
        found.add(
            "%s exited 1 for missing results, though the results file survived"
                .formatted(coordinator));
      }
    }
    return found;
  }
}
