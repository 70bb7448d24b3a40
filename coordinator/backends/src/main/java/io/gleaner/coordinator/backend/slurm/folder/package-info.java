/** Reads and writes the files that a run shares with its allocations. */
@NullMarked
package io.gleaner.coordinator.backend.slurm.folder;

import org.jspecify.annotations.NullMarked;
