/**
 * Groups waiting items by size, and shares the workers of Slurm and Kubernetes among the groups. It
 * does no I/O.
 */
@NullMarked
package io.gleaner.coordinator.backend.sharing;

import org.jspecify.annotations.NullMarked;
