package io.gleaner.coordinator.backend.kubernetes.client.spec;

import io.gleaner.item.Size;

/**
 * The size of a worker's pod in a Job whose items differ in their needs.
 *
 * @param capacity what its items may reserve together
 * @param least it takes only items that need at least this much
 * @param items the number of items at once for which the capacity was chosen
 */
public record PodSize(Size capacity, Size least, int items) {
  public boolean takes(Size item) {
    return least.fitsIn(item) && item.fitsIn(capacity);
  }
}
