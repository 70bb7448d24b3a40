/**
 * Describes what to ask Slurm for: the user's options, the nodes' resources and the size of a
 * worker.
 */
@NullMarked
package io.gleaner.coordinator.backend.slurm.request;

import org.jspecify.annotations.NullMarked;
