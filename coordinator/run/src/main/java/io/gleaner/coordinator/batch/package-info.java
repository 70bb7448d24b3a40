/** A run that is itself a Slurm batch job, and the commands that ask Slurm about a job. */
@NullMarked
package io.gleaner.coordinator.batch;

import org.jspecify.annotations.NullMarked;
