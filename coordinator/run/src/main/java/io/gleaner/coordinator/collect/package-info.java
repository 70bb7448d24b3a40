/** Moves results from the ledger to the disk. */
@NullMarked
package io.gleaner.coordinator.collect;

import org.jspecify.annotations.NullMarked;
