/** Follows each allocation of a run from its submission to its end. */
@NullMarked
package io.gleaner.coordinator.backend.slurm.pool;

import org.jspecify.annotations.NullMarked;
