package io.gleaner.worker.state;

import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import java.util.function.Function;

/**
 * The resources of a worker whose items differ in their needs.
 *
 * @param capacity what its items may reserve together
 * @param least it takes only items that need at least this much
 * @param needs always gives the same needs for an item, and never throws
 */
public record WorkerSize(Size capacity, Size least, Function<WorkItem, Needs> needs) {}
