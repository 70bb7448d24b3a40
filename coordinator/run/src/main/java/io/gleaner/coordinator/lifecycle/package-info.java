/** The life of a Job: {@code JobRun} opens it, runs it to its end and cleans up. */
@NullMarked
package io.gleaner.coordinator.lifecycle;

import org.jspecify.annotations.NullMarked;
