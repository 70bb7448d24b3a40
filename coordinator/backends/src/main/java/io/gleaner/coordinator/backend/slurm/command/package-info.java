/** Runs Slurm's programs, and reads what they say about jobs and limits. */
@NullMarked
package io.gleaner.coordinator.backend.slurm.command;

import org.jspecify.annotations.NullMarked;
