/**
 * Sorts a Job's items by their weights, and stores that order.
 *
 * <p>Items of equal weight keep their order. Found items and retried dead letters join the end of
 * the queue, and very short items may swap places. A resumed Job keeps its stored order, whereas a
 * refresh or an update sorts the remaining items again.
 *
 * <p>Sorting needs the whole list, so {@code fill --no-seal} is refused. The state folder holds a
 * copy of the list plus 20 bytes for each item, and twice that during the sort. {@code
 * --keep-order} needs 8 bytes of memory for each item.
 */
@NullMarked
package io.gleaner.coordinator.items.order;

import org.jspecify.annotations.NullMarked;
