/** Decides which allocations a run adds and gives up. */
@NullMarked
package io.gleaner.coordinator.backend.slurm.plan;

import org.jspecify.annotations.NullMarked;
