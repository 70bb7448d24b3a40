/** Finds the checkpoint that belongs to an item's work, in any version of the Job's list. */
@NullMarked
package io.gleaner.worker.checkpoint;

import org.jspecify.annotations.NullMarked;
