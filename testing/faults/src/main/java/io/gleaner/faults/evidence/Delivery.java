package io.gleaner.faults.evidence;

import java.util.Set;

/**
 * What one coordinator had delivered at the moment of its exit.
 *
 * @param coordinator the coordinator's id
 * @param items the items for which the results file had a result
 * @param reportedMissing whether the coordinator's log says that results are missing
 */
public record Delivery(
    String coordinator, int exitCode, Set<Integer> items, boolean reportedMissing) {
  public Delivery {
    items = Set.copyOf(items);
  }
}
