/** Runs the assembled program on a real Slurm. */
@NullMarked
package io.gleaner.faults.slurm;

import org.jspecify.annotations.NullMarked;
