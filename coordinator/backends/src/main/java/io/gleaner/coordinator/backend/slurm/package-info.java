/** Runs workers in allocations of a Slurm cluster. */
@NullMarked
package io.gleaner.coordinator.backend.slurm;

import org.jspecify.annotations.NullMarked;
