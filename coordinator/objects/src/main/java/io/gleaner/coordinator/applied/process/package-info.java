/**
 * Runs workers as local processes that outlive the coordinator, so that the next coordinator can
 * adopt them.
 */
@NullMarked
package io.gleaner.coordinator.applied.process;

import org.jspecify.annotations.NullMarked;
