/** Runs workers in allocations of a Slurm cluster. */
@NullMarked
package io.gleaner.coordinator.launch.slurm;

import org.jspecify.annotations.NullMarked;
