/** Keeps N workers running: starts their processes, replaces those that fail, and stops them. */
@NullMarked
package io.gleaner.coordinator.launch;

import org.jspecify.annotations.NullMarked;
