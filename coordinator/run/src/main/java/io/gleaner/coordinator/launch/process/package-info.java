/** Runs workers as processes on this machine. */
@NullMarked
package io.gleaner.coordinator.launch.process;

import org.jspecify.annotations.NullMarked;
