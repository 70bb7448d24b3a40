/** Reads items from files, pipes and the command line, and keeps what can be read only once. */
@NullMarked
package io.gleaner.coordinator.input;

import org.jspecify.annotations.NullMarked;
