/** Moves results from the ledger to the disk. */
@NullMarked
package io.gleaner.coordinator.results.collect;

import org.jspecify.annotations.NullMarked;
