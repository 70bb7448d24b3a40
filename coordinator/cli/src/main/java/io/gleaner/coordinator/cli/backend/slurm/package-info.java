/** The options for workers on a Slurm cluster. */
@NullMarked
package io.gleaner.coordinator.cli.backend.slurm;

import org.jspecify.annotations.NullMarked;
