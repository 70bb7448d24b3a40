/** Remembers the batch job in which a Job's run was started, and finds out what became of it. */
@NullMarked
package io.gleaner.coordinator.lifecycle.batch;

import org.jspecify.annotations.NullMarked;
