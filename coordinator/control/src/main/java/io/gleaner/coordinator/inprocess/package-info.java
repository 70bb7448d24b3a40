/** The worker that a run starts on a thread of its own process. */
@NullMarked
package io.gleaner.coordinator.inprocess;

import org.jspecify.annotations.NullMarked;
