/** Runs workers as processes on this machine. */
@NullMarked
package io.gleaner.coordinator.backend.local;

import org.jspecify.annotations.NullMarked;
