/**
 * Keeps N workers running: starts their processes, replaces those that fail, and stops them.
 *
 * <p>A worker that fails without holding an item counts towards {@code --backoff-limit} at once.
 * Its replacement waits 10 s, and that time doubles up to 10 minutes.
 *
 * <p>A worker that dies while it holds items is replaced without a delay, because one of the items
 * may be the cause. Its death counts only once all those items have succeeded (see {@code
 * ExcusedDeaths}). A coordinator that restarts forgets the deaths that are still undecided.
 */
@NullMarked
package io.gleaner.coordinator.launch;

import org.jspecify.annotations.NullMarked;
