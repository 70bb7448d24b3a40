/**
 * Finds the checkpoint that belongs to an item's work, in any version of the Job's list.
 *
 * <p>A checkpoint applies only while the item's inputs are unchanged. Any new file below an input
 * folder is a change, except in hidden folders. The {@code --output} files of items with that input
 * are also exempt, unless the folder is copied to the worker.
 *
 * <p>On SSH hosts, an item with a checkpoint prefers the host on which it last ran, even if all
 * hosts share the folder. It waits for a free slot there for as long as it has run on that host,
 * but at least two minutes and at most an hour.
 */
@NullMarked
package io.gleaner.worker.checkpoint;

import org.jspecify.annotations.NullMarked;
