package io.gleaner.coordinator.watch.statistics;

import java.util.List;

/**
 * The causes of the failed items of a Job that have been counted so far.
 *
 * @param counted how many items the causes cover
 * @param isFull whether counting has stopped for lack of memory
 * @param revision a number that changes whenever the counted items do
 */
public record FailedItems(List<Cause> causes, long counted, boolean isFull, long revision) {
  public static final FailedItems NONE = new FailedItems(List.of(), 0, false, 0);

  /**
   * One of the {@link FailureGroups}.
   *
   * @param first the index of the item that was counted first. It identifies the group while more
   *     items fail, even if the heading becomes more general.
   */
  public record Cause(long first, String heading, int count, boolean isRest) {}
}
