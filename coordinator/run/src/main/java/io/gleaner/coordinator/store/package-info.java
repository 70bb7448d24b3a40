/** The log on disk that holds a Job's collected results. */
@NullMarked
package io.gleaner.coordinator.store;

import org.jspecify.annotations.NullMarked;
