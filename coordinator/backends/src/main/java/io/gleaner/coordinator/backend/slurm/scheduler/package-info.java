/** Gets workers onto nodes, as batch jobs or as steps of a surrounding job. */
@NullMarked
package io.gleaner.coordinator.backend.slurm.scheduler;

import org.jspecify.annotations.NullMarked;
