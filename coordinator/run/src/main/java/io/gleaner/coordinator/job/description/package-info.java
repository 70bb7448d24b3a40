/** The description of a Job that flags, manifests and the Java API all produce. */
@NullMarked
package io.gleaner.coordinator.job.description;

import org.jspecify.annotations.NullMarked;
